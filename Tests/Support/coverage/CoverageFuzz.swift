import MusterModel
import MusterWire

/// The function that libFuzzer calls with each input.
///
/// scripts/fuzz compiles this file with -sanitize=fuzzer. It is not part of the package. A broken
/// promise causes a trap, and libFuzzer reports the input.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzOneInput(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    CoverageFuzz.read(Array(UnsafeBufferPointer(start: start, count: count)))
    return 0
}

// libFuzzer runs one input after another on one thread.
nonisolated(unsafe) private let inputs = InputReader()
nonisolated(unsafe) private let events = CloudEventReader()
nonisolated(unsafe) private let decisions = JournalRecordReader()
nonisolated(unsafe) private let json = JSONReader()
private let origin = EventOrigin(id: "e-1", source: "/n")

/// The decoders of messages. The first byte of an input selects the decoder for the rest.
enum CoverageFuzz {
    static func read(_ bytes: [UInt8]) {
        guard let kind = bytes.first else { return }
        let value = Array(bytes.dropFirst())
        switch kind % 8 {
        case 0: readInput(.events, value)
        case 1: readInput(.requests, value)
        case 2: readInput(.heartbeats, value)
        case 3:
            check(value, { try decisions.decision(of: $0, withEvent: true) }) { decision in
                JournalEnvelope(of: value).map { JournalRecord($0, decision).bytes }
            }
        case 4: check(value, { try Snapshot($0, reader: json) }) { $0.outgoing().value }
        case 5: check(value, { try Checkpoint($0, reader: json) }) { $0.outgoing().value ?? [] }
        case 6: readCommand(value)
        default: readStructured(value)
        }
    }

    /// Reads an input in binary mode. The first line is the type.
    private static func readInput(_ topic: Topic, _ bytes: [UInt8]) {
        guard let end = bytes.firstIndex(of: 10) else { return }
        func header(_ name: String, _ value: [UInt8]) -> Header {
            Header(name: Array(name.utf8), value: value)
        }
        let headers = [
            header("ce_specversion", Array("1.0".utf8)), header("ce_id", Array("e-1".utf8)),
            header("ce_source", Array("/n".utf8)), header("ce_type", Array(bytes[..<end])),
            header("content-type", Array("application/json".utf8)),
        ]
        check(topic, headers, Array(bytes[(end + 1)...]))
    }

    private static func readStructured(_ bytes: [UInt8]) {
        let headers = [
            Header(
                name: Array("content-type".utf8),
                value: Array("application/cloudevents+json".utf8))
        ]
        check(.events, headers, bytes)
    }

    private static func check(_ topic: Topic, _ headers: [Header], _ value: [UInt8]) {
        // A refused input goes to quarantine. muster-fuzz checks this.
        guard let read = try? inputs.read(topic, key: nil, headers: headers, value: value) else {
            return
        }
        let again = read.message.outgoing(origin)
        let second = try? inputs.read(
            again.topic, key: again.key, headers: again.headers, value: again.value)
        precondition(
            second?.message == read.message, "the input is different after writing and reading")
        let event = read.event.structuredForm(value: value)
        let journaled = try? inputs.read(topic, causeEvent: event)
        precondition(journaled?.message == read.message, "the journal form is another input")
    }

    /// Checks that a readable value is the same after writing and reading.
    private static func check<Value: Equatable>(
        _ bytes: [UInt8], _ read: ([UInt8]) throws -> Value, _ write: (Value) -> [UInt8]?
    ) {
        guard let value = try? read(bytes), let written = write(value) else { return }
        let second = try? read(written)
        precondition(second == value, "the \(Value.self) is different after writing and reading")
    }

    private static func readCommand(_ bytes: [UInt8]) {
        let command = try? json.read(bytes, .input) { root throws(JSONReadError) in
            try CommandRecord(reading: root)
        }
        guard let command else { return }
        let written = command.outgoing()
        let second = try? CommandRecord(
            headers: written.headers, value: written.value, reader: events)
        precondition(second == command, "the command is different after writing and reading")
    }
}
