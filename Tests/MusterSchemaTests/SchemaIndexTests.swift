import Foundation
import MusterModel
import MusterWire
import Testing

/// `schemas/README.md`, the index of the schemas.
struct SchemaIndexTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().appending(path: "schemas")

    private func text(_ name: String) throws -> String {
        try String(contentsOf: Self.folder.appending(path: name), encoding: .utf8)
    }

    @Test func `every file is in the index`() throws {
        let index = try text("README.md")
        let files = try FileManager.default.contentsOfDirectory(atPath: Self.folder.path())
        for file in files where file != "README.md" {
            #expect(index.contains("](\(file))"), "\(file)")
        }
    }

    @Test(arguments: MessageType.all)
    func `the index has a message below its topics, with the text of its schema`(
        _ type: MessageType
    ) throws {
        let data = try Data(contentsOf: Self.folder.appending(path: type.name + ".json"))
        let schema = try #require(try JSONSerialization.jsonObject(with: data) as? [String: Any])
        let description = try #require(schema["description"] as? String)
        let first = description.components(separatedBy: ". ")[0]
        let sentence = first.hasSuffix(".") ? String(first.dropLast()) : first
        let row = "| [\(type.shortName)](\(type.name).json) | \(sentence) |"
        for topic in type.topics {
            let section = try text("README.md").components(separatedBy: "\n## ")
                .first { $0.hasPrefix("`\(topic.name)`") }
            #expect(section?.contains(row) == true, "\(row)")
        }
    }
}
