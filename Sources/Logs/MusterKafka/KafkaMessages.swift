import CLibrdkafka
import Glibc
import MusterLog
import Synchronization

/// Owner of the messages that one read has returned. It frees them with the last batch that uses
/// them. `@unchecked Sendable`: the messages do not change, except for their headers. librdkafka
/// decodes the headers at the first access, which a lock protects.
final class KafkaMessages: @unchecked Sendable {
    let pointers: [UnsafeMutablePointer<rd_kafka_message_t>]
    /// Keeps the client alive while its messages are in use.
    private let client: KafkaClient
    private let unpacking = Mutex(())

    init(_ pointers: [UnsafeMutablePointer<rd_kafka_message_t>], _ client: KafkaClient) {
        self.pointers = pointers
        self.client = client
    }

    deinit { for message in pointers { rd_kafka_message_destroy(message) } }

    /// Calls `body` with each header of the message at this address, in order. Name and value are
    /// borrowed for the call.
    func walkHeaders(
        of place: UnsafeRawBufferPointer,
        _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer?) -> Void
    ) {
        guard let start = place.baseAddress else { return }
        let message = start.assumingMemoryBound(to: rd_kafka_message_t.self)
        unpacking.withLock { _ in
            var list: OpaquePointer?
            guard rd_kafka_message_headers(message, &list) == RD_KAFKA_RESP_ERR_NO_ERROR, let list
            else { return }
            var (name, value, size): (UnsafePointer<CChar>?, UnsafeRawPointer?, Int) = (nil, nil, 0)
            var index = 0
            while rd_kafka_header_get_all(list, index, &name, &value, &size)
                == RD_KAFKA_RESP_ERR_NO_ERROR
            {
                let text = UnsafeRawBufferPointer(start: name, count: name.map { strlen($0) } ?? 0)
                body(text, value.map { UnsafeRawBufferPointer(start: $0, count: size) })
                index += 1
            }
        }
    }
}
