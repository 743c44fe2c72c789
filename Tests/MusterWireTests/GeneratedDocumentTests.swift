import Foundation
import MusterModel
import MusterWire
import Testing

/// Documents that another program generated from the schemas. Valid documents are read. Invalid
/// documents are refused with a location.
///
/// Tests/Python/project/generate.py creates the file, and `MUSTER_GENERATED` is its path. Each line is an
/// object with the members `message` (the name of the schema without "muster." and ".v1"), `valid`,
/// and `document` (the data). Invalid documents also have `how`, a description of the change.
struct GeneratedDocumentTests {
    private static let file = ProcessInfo.processInfo.environment["MUSTER_GENERATED"]

    @Test(.enabled(if: file != nil))
    func `valid generated documents are read, and invalid ones are refused with a location`() throws
    {
        let lines = try String(contentsOfFile: try #require(Self.file), encoding: .utf8)
            .split(separator: "\n")
        var counts = (valid: 0, broken: 0)
        for line in lines {
            let text = Array(line.utf8)
            let (name, isValid) = try JSONReader().read(text, .exact) {
                value throws(JSONReadError) in
                var object = try value.object()
                return (
                    try object.required("message").string(), try object.required("valid").bool()
                )
            }
            let document = try #require(Self.document(in: text))
            let type = try #require(MessageType(name: "muster.\(name).v1"))
            let topic = try #require(type.topics.first)
            let refusal = Self.refusal(of: document, type, topic)
            if isValid {
                counts.valid += 1
                #expect(refusal == nil, "\(refusal.map(\.description) ?? ""): \(line)")
            } else {
                counts.broken += 1
                #expect(refusal?.pointer != nil || refusal?.offset != nil, "accepted: \(line)")
            }
        }
        #expect(counts.valid > 0 && counts.broken > 0)
    }

    private static func document(in text: [UInt8]) -> [UInt8]? {
        text.withUnsafeBytes { JSONReader.range(of: "/document", in: $0) }
            .map { [UInt8](text[$0]) }
    }

    private static func refusal(
        of document: [UInt8], _ type: MessageType, _ topic: Topic
    ) -> JSONReadError? {
        let event = CloudEvent(id: "1", source: "/generated", type: type.name)
        do {
            _ = try InputReader().read(topic, key: nil, headers: event.headers, value: document)
            return nil
        } catch {
            return error
        }
    }
}
