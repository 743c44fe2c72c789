import Foundation
import MusterModel
import MusterWire
import Testing

/// The messages that readers and writers of topics rely on, as lines: topics, messages, and the
/// members in their schemas.
///
/// In a message that other programs write, an optional member must stay optional. In a message that
/// Muster writes, a required member must stay required.
struct MessageInterface {
    private let schemas: [String: [String: Any]]
    /// The definitions in `types.json`.
    private let definitions: [String: [String: Any]]

    /// Reads the schemas of a folder.
    init(_ folder: URL) throws {
        var schemas: [String: [String: Any]] = [:]
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.path())
        where name.hasSuffix(".json") {
            let data = try Data(contentsOf: folder.appending(path: name))
            schemas[name] = try JSONSerialization.jsonObject(with: data) as? [String: Any]
        }
        self.schemas = schemas
        definitions = schemas["types.json"]?["$defs"] as? [String: [String: Any]] ?? [:]
    }

    func lines() throws -> [String] {
        var lines = Topic.allCases.map { "topic \($0.name)" }
        for type in MessageType.all {
            lines += type.topics.map { "topic \($0.name) has \(type.name)" }
            let schema = try #require(schemas["\(type.name).json"], "\(type.name) has no schema")
            let isInput = type.topics.contains { [.events, .heartbeats, .requests].contains($0) }
            lines += members(of: schema, at: "\(type.name): ", isInput, [])
        }
        return lines
    }

    /// - Parameter references: the references that were followed so far. A type may contain itself.
    private func members(
        of schema: [String: Any], at place: String, _ isInput: Bool, _ references: [String]
    ) -> [String] {
        if let reference = schema["$ref"] as? String {
            guard !references.contains(reference), let target = resolve(reference) else {
                return []
            }
            return members(of: target, at: place, isInput, references + [reference])
        }
        var lines: [String] = []
        let alternatives = (schema["anyOf"] ?? schema["oneOf"]) as? [[String: Any]] ?? []
        for each in alternatives {
            lines += members(of: each, at: place + label(of: each), isInput, references)
        }
        if let items = schema["items"] as? [String: Any] {
            lines += members(of: items, at: place + "[]", isInput, references)
        }
        let words = schema["enum"] as? [Any] ?? schema["const"].map { [$0] } ?? []
        lines += words.map { "\(place) may be \($0)" }
        if let type = schema["type"] as? String { lines.append("\(place) is of the type \(type)") }
        let required = schema["required"] as? [String] ?? []
        let properties = schema["properties"] as? [String: [String: Any]] ?? [:]
        for (name, member) in properties {
            let place = "\(place).\(name)"
            lines.append(place)
            if required.contains(name) != isInput {
                lines.append("\(place) \(isInput ? "may be missing" : "is always there")")
            }
            lines += members(of: member, at: place, isInput, references)
        }
        return lines
    }

    /// The label of an alternative: the constant value of its type member, or else its required
    /// members.
    private func label(of schema: [String: Any]) -> String {
        let schema = (schema["$ref"] as? String).flatMap(resolve) ?? schema
        let properties = schema["properties"] as? [String: [String: Any]] ?? [:]
        let words = ["type", "action", "kind"].compactMap { properties[$0]?["const"] }
        if let word = words.first { return "(\(word))" }
        let required = schema["required"] as? [String] ?? []
        return required.isEmpty ? "" : "(\(required.sorted().joined(separator: " ")))"
    }

    /// Removes the labels of alternatives from a line, except the label of an event. A later schema
    /// may list the alternatives of an object that an earlier schema described as one object.
    static func withoutForms(_ line: String) -> String {
        var result: [UInt8] = []
        var isForm = false
        for byte in line.utf8 {
            if byte == UInt8(ascii: "("), !result.suffix(8).elementsEqual("events[]".utf8) {
                isForm = true
            }
            if !isForm { result.append(byte) }
            if byte == UInt8(ascii: ")") { isForm = false }
        }
        return String(decoding: result, as: UTF8.self)
    }

    /// Resolves `types.json#/$defs/NAME`. A reference within the same file has no file name.
    private func resolve(_ reference: String) -> [String: Any]? {
        definitions[reference.split(separator: "/").last.map(String.init) ?? ""]
    }
}
