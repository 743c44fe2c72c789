import Foundation
import MusterModel
import MusterWire
import Testing

/// Compares the bytes of each message with readable golden files, so that every change of the wire
/// format is visible. With `MUSTER_REWRITE=1`, the tests write the files again. Check the
/// differences afterwards.
struct GoldenTests {
    static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "golden")

    static let isRewriting = ProcessInfo.processInfo.environment["MUSTER_REWRITE"] == "1"

    @Test(arguments: GoldenMessages.all)
    func `a message has the bytes of its golden files`(_ golden: GoldenMessage) throws {
        let value = String(decoding: golden.record.value ?? [], as: UTF8.self) + "\n"
        let metadata = Self.metadata(golden.record)
        let valueFile = Self.folder.appending(path: "\(golden.name).json")
        let metadataFile = Self.folder.appending(path: "\(golden.name).headers")
        if Self.isRewriting {
            try FileManager.default.createDirectory(
                at: Self.folder, withIntermediateDirectories: true)
            try Data(value.utf8).write(to: valueFile)
            try Data(metadata.utf8).write(to: metadataFile)
        }
        #expect(try Data(contentsOf: valueFile) == Data(value.utf8))
        #expect(try Data(contentsOf: metadataFile) == Data(metadata.utf8))
    }

    @Test func `each message type has a golden message, and each golden file has a message`() throws
    {
        let types = Set(GoldenMessages.all.map(\.type))
        #expect(MessageType.all.filter { !types.contains($0) }.isEmpty)
        let names = Set(GoldenMessages.all.map(\.name))
        #expect(names.count == GoldenMessages.all.count)
        for file in try FileManager.default.contentsOfDirectory(atPath: Self.folder.path) {
            let name = file.replacingOccurrences(of: ".json", with: "")
                .replacingOccurrences(of: ".headers", with: "")
            #expect(names.contains(name), "\(file) belongs to no message")
        }
    }

    @Test(arguments: GoldenMessages.all)
    func `a record is one line, with the header and a topic of its type`(_ golden: GoldenMessage) {
        let value = golden.record.value ?? []
        #expect(!value.contains { $0 < 0x20 })
        let type = golden.record.headers.first { $0.name == Array("ce_type".utf8) }?.value
        #expect(type == Array(golden.type.name.utf8))
        #expect(golden.type.topics.contains(golden.record.topic))
    }

    @Test func `the samples have exactly the event types of the schema`() throws {
        let schema = try Data(
            contentsOf: SchemaTests.folder.appending(path: "muster.decision.v1.json"))
        let known = try #require(SchemaTests.eventTypes(of: schema))
        #expect(Set(Sample.events.map { $0.kind.description }) == known)
    }

    /// The topic, the key and the headers, each on its own line.
    private static func metadata(_ record: OutgoingRecord) -> String {
        let key = record.key.map { "\"\(String(decoding: $0, as: UTF8.self))\"" } ?? "none"
        let headers = record.headers.map { header in
            let value = header.value.map { String(decoding: $0, as: UTF8.self) } ?? "none"
            return "\(String(decoding: header.name, as: UTF8.self)): \(value)\n"
        }
        return "topic: \(record.topic.name)\nkey: \(key)\n\n" + headers.joined()
    }
}
