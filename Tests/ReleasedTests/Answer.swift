import Foundation
import Testing

/// The answer of the program to a command: its exit code and its result as JSON.
///
/// Only the parts that other programs rely on are kept. Texts for people may change at any time, so
/// they are replaced by their machine-readable content. Durations are omitted.
struct Answer {
    let words: [String]
    let code: Int
    let result: Any

    /// Runs the program with these words.
    init(to words: [String], by program: Program) async throws {
        let run = await program(words + ["-o", "json"])
        self.words = words
        code = Int(run.code)
        result = try Self.reduced(Self.parse(run.out), name: "")
    }

    /// Reads a recorded answer, which is complete (`raw`) or reduced.
    init(line: Data) throws {
        let value = try JSONSerialization.jsonObject(with: line)
        let object = try #require(value as? [String: Any])
        words = try #require(object["ask"] as? [String])
        code = try #require(object["code"] as? Int)
        let result = try #require(object["result"])
        self.result = object["raw"] == nil ? result : try Self.reduced(result, name: "")
    }

    /// Parses a result, which is one value or one value on each line.
    static func parse(_ text: String) throws -> Any {
        if text.isEmpty { return [Any]() }
        if let value = try? JSONSerialization.jsonObject(with: Data(text.utf8)) { return value }
        return try text.split(separator: "\n").map {
            try JSONSerialization.jsonObject(with: Data($0.utf8))
        }
    }

    // MARK: Relevant parts

    /// Members that contain text for people.
    private static let texts: Set = [
        "sentence", "cause", "story", "meaning", "trouble", "oneMoreFailure", "frozen", "summary",
        "rule", "heard", "outcome", "consequence", "now", "after", "answer", "shown", "narrative",
        "risk", "label", "reasonLabel", "waitLabel",
    ]
    /// Members whose values differ in every run.
    private static let measures: Set = ["elapsed", "rate"]

    private static func reduced(_ value: Any, name: String) throws -> Any {
        switch value {
        case let object as [String: Any]:
            var result: [String: Any] = [:]
            for (name, member) in object where !measures.contains(name) {
                result[name] = try reduced(member, name: name)
            }
            return result
        case let list as [Any] where texts.contains(name):
            let text = list.map { "\($0)" }.joined(separator: "\n")
            return decisions(in: text)
        case let list as [Any]: return try list.map { try reduced($0, name: "") }
        case let text as String where texts.contains(name): return text.isEmpty ? "" : "…"
        // The name of the folder differs in every run.
        case let text as String
        where text.utf8.contains(UInt8(ascii: "/")) && text.contains("/muster-released-"):
            return "…/" + (text.split(separator: "/").last ?? "")
        // A hash is identified by its first characters.
        case let text as String where text.utf8.count == 64 && text.allSatisfy(\.isHexDigit):
            return String(text.prefix(8))
        default: return value
        }
    }

    /// The decisions that a story mentions, in its order.
    private static func decisions(in story: String) -> [String] {
        story.matches(of: /(?m)Z  decision (\d+)$/).map { String($0.1) }
    }

    // MARK: Comparison

    /// The parts of an earlier answer that are missing in this answer or have other values.
    /// Additional parts are allowed.
    func differences(from earlier: Answer) -> [String] {
        if words.first == "verify" { return auditDifferences(from: earlier) }
        var found: [String] = []
        if code != earlier.code { found.append("exit code \(code), was \(earlier.code)") }
        Self.compare(result, earlier.result, at: "", &found)
        if hashVersion == earlier.hashVersion { return found }
        // `StateHashTests` has the hashes of the present version.
        return found.filter {
            $0.prefixMatch(of: #//(hash|hashVersion|clusters/\d+/stateHash) is /#) == nil
        }
    }

    private var hashVersion: Int? { (result as? [String: Any])?["hashVersion"] as? Int }

    /// The differences between two audits.
    ///
    /// An audit repeats every decision. It may report decisions that this version would make
    /// differently, with the version that made them. Everything else must be the same.
    private func auditDifferences(from earlier: Answer) -> [String] {
        var found: [String] = []
        guard var now = result as? [String: Any], var then = earlier.result as? [String: Any]
        else { return ["no audit"] }
        func findings(_ audit: [String: Any]) -> [String: [String: Any]] {
            let list = audit["findings"] as? [[String: Any]] ?? []
            return Dictionary(list.map { ("\($0["place"] ?? "")", $0) }, uniquingKeysWith: { $1 })
        }
        let (known, all) = (findings(then), findings(now))
        for place in known.keys where all[place] == nil { found.append("\(place) is not found") }
        for (place, finding) in all where known[place] == nil {
            if finding["kind"] as? String == "decidedOtherwise", finding["version"] is String {
                continue
            }
            found.append("\(place): \(finding)")
        }
        for name in ["verdict", "findings", "clusters"] {
            (now[name], then[name]) = (nil, nil)
        }
        Self.compare(now, then, at: "", &found)
        return found
    }

    /// Lists that later versions may extend, with the member that identifies an element.
    private static let growing = ["/settings": "key", "/removals": "node", "/findings": "code"]

    /// The elements of two lists that must be equal.
    private static func comparable(
        _ value: [Any], _ earlier: [Any], at place: String
    ) -> (now: [Any], then: [Any]) {
        if let name = growing[place] {
            let known = Set(earlier.map { "\(($0 as? [String: Any])?[name] ?? "")" })
            let same = value.filter { known.contains("\(($0 as? [String: Any])?[name] ?? "")") }
            return (same, earlier)
        }
        if place.hasSuffix("/actions") {
            // Programs can use only the commands. A finding may get further ones.
            func command(_ element: Any) -> String? {
                (element as? [String: Any])?["command"] as? String
            }
            let known = Set(earlier.compactMap(command))
            return (
                value.filter { command($0).map(known.contains) ?? false },
                earlier.filter { command($0) != nil }
            )
        }
        if place == "/changes" {
            // The difference between two moments contains the same reasons against nodes.
            func isKept(_ element: Any) -> Bool {
                (element as? [String: Any])?["aspect"] as? String != "refused"
            }
            return (value.filter(isKept), earlier.filter(isKept))
        }
        if place == "/clusters" {
            // Clusters without nodes and groups are not compared. They result from mistyped names,
            // and this version does not list them.
            func isKept(_ element: Any) -> Bool {
                let cluster = element as? [String: Any] ?? [:]
                return cluster["nodes"] as? Int != 0 || cluster["groups"] as? Int != 0
            }
            return (value.filter(isKept), earlier.filter(isKept))
        }
        return (value, earlier)
    }

    /// A text without the sentence of a refusal, which may change. `floor: without n3, …` becomes
    /// `floor`.
    private static func withoutSentence(_ text: String) -> String {
        let parts = text.split(separator: ": ", omittingEmptySubsequences: false)
        let codes = parts.dropFirst().prefix { !$0.contains(" ") }
        return (parts.prefix(1) + codes).joined(separator: ": ")
    }

    /// Whether it is the reason against a node. It ends with its cause; release 2 and earlier showed
    /// some of them for ever.
    private static func isEndedReason(_ name: String, at place: String) -> Bool {
        place.hasPrefix("/nodes/") && (name == "reason" || name == "refusal")
    }

    private static func compare(
        _ value: Any, _ earlier: Any, at place: String, _ found: inout [String]
    ) {
        switch (value, earlier) {
        case (let value as String, let earlier as String) where value == earlier: return
        case (let value as [String: Any], let earlier as [String: Any]):
            for (name, member) in earlier.sorted(by: { $0.key < $1.key }) {
                guard let now = value[name] else {
                    if isEndedReason(name, at: place) { continue }
                    found.append("\(place)/\(name) is missing")
                    continue
                }
                // It was the append time of the record, which no hash covers.
                let member = name == "appended" ? earlier["at"] ?? member : member
                compare(now, member, at: "\(place)/\(name)", &found)
            }
        case (let value as [Any], let earlier as [Any]):
            let (value, earlier) = comparable(value, earlier, at: place)
            if value.count != earlier.count {
                found.append("\(place) has \(value.count) elements, had \(earlier.count)")
            }
            for (index, pair) in zip(value, earlier).enumerated() {
                compare(pair.0, pair.1, at: "\(place)/\(index)", &found)
            }
        case (let value as String, let earlier as String)
        where earlier.contains("/muster-released-"):
            if value.hasPrefix("…/"), earlier.hasSuffix(value.dropFirst()) { return }
            found.append("\(place) is \(value), was \(earlier)")
        // Words for people about an earlier change, and about what blocks a removal or the changes of a group.
        case (is String, is String)
        where ["/joins", "/obstacle", "/troubleLabel"].contains(where: place.hasSuffix):
            return
        case (let value as String, let earlier as String):
            if withoutSentence(value) == withoutSentence(earlier) { return }
            found.append("\(place) is \(value), was \(earlier)")
        default:
            let isSame =
                value as? String == earlier as? String && value as? NSNumber == earlier as? NSNumber
            if !isSame {
                found.append("\(place) is \(value), was \(earlier)")
            }
        }
    }
}
