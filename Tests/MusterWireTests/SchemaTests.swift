import Foundation
import MusterModel
import MusterWire
import Testing

/// Compares the schemas with the program. The tests in Tests/Python use independent validators to
/// check the schemas, and the golden files against them.
struct SchemaTests {
    static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().appending(path: "schemas")

    private static func schema(_ file: String) throws -> [String: Any] {
        let data = try Data(contentsOf: folder.appending(path: file))
        return try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
    }

    /// The event types that the schema of a decision allows.
    static func eventTypes(of schema: Data) -> Set<String>? {
        var node = try? JSONSerialization.jsonObject(with: schema)  // the result is nil, too
        // The first form is format 1.
        node = ((node as? [String: Any])?["anyOf"] as? [Any])?.first
        for name in ["properties", "decision", "properties", "events", "items", "anyOf"] {
            node = (node as? [String: Any])?[name]
        }
        let events = node as? [[String: Any]]
        return events.map { events in
            Set(
                events.compactMap {
                    let properties = $0["properties"] as? [String: [String: Any]]
                    return properties?["type"]?["const"] as? String
                })
        }
    }

    @Test(arguments: MessageType.all)
    func `a message type has a schema with its name as title`(_ type: MessageType) throws {
        #expect(try Self.schema("\(type.name).json")["title"] as? String == type.name)
    }

    @Test func `each schema file belongs to a message type`() throws {
        let names = Set(MessageType.all.map { "\($0.name).json" })
        for file in try FileManager.default.contentsOfDirectory(atPath: Self.folder.path)
        where file.hasPrefix("muster.") {
            #expect(names.contains(file), "\(file) belongs to no message")
        }
    }

    @Test func `the schema of names has the forbidden code points and limit of the program`() throws
    {
        let names = try Self.schema("names.json")
        let ranges = try #require(names["forbidden"] as? [[String: String]])
        let read = ranges.map { range in
            UInt32(range["from"] ?? "", radix: 16)...UInt32(range["to"] ?? "", radix: 16)
        }
        #expect(read == NameError.forbiddenRanges)
        #expect(names["bytesMax"] as? Int == NameError.bytesMax)
    }

    @Test func `the schema files are those that the program generates`() throws {
        for document in MessageType.schemas {
            let file = Self.folder.appending(path: document.name)
            #expect(
                try String(contentsOf: file, encoding: .utf8) == document.text,
                "\(document.name) is outdated; run .build/debug/muster schemas schemas")
        }
    }
}

private func ... (left: UInt32?, right: UInt32?) -> ClosedRange<UInt32>? {
    guard let left, let right, left <= right else { return nil }
    return ClosedRange(uncheckedBounds: (left, right))
}
