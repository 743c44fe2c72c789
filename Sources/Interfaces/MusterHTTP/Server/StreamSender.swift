internal import CLibmicrohttpd
internal import Synchronization

/// Sends a stream to one client. The library holds one reference until the response is destroyed.
final class StreamSender: Sendable {
    private let core: ServerCore
    private let connection: LibraryPointer
    private let next: HTTPStream
    /// The rest of the current part; nil at the end of the stream.
    private let rest = Mutex<ArraySlice<UInt8>?>([])

    init(_ core: ServerCore, _ connection: LibraryPointer, _ next: @escaping HTTPStream) {
        self.core = core
        self.connection = connection
        self.next = next
    }

    func makeResponse() -> OpaquePointer? {
        // Released by the last function below. The library calls it when the response is destroyed.
        let own = Unmanaged.passRetained(self).toOpaque()
        return MHD_create_response_from_callback(
            UInt64.max, 1024,
            { closure, _, buffer, count in
                guard let closure, let buffer else { return -1 }
                return Unmanaged<StreamSender>.fromOpaque(closure).takeUnretainedValue()
                    .read(into: UnsafeMutableRawBufferPointer(start: buffer, count: count))
            }, own,
            { closure in
                if let closure { Unmanaged<StreamSender>.fromOpaque(closure).release() }
            })
    }

    /// Thread: runs on the thread of the library.
    ///
    /// - Returns: the number of written bytes; 0 after the connection was suspended, −1 at the end.
    private func read(into buffer: UnsafeMutableRawBufferPointer) -> Int {
        let count = rest.withLock { rest -> Int? in
            guard let part = rest?.prefix(buffer.count) else { return nil }
            buffer.copyBytes(from: part)
            rest?.removeFirst(part.count)
            return part.count
        }
        if count == 0 {
            core.suspend(connection, orWith: [UInt8]?.none) { proceed in
                Task { [next] in proceed(await next()) }
            } then: { [self] part in
                rest.withLock { $0 = part?[...] }
            }
        }
        return count ?? -1
    }
}
