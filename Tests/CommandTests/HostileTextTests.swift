import Foundation
import MusterLog
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Control characters in stored texts never reach a terminal or a pipe.
@Suite(.timeLimit(.minutes(30)))
struct HostileTextTests {
    private static let hostile = "\u{1B}]0;owned\u{7}\u{1B}[31m\u{202E}evil"

    private let queries: [[String]] = [
        ["status"], ["status", "-o", "wide"], ["nodes"], ["nodes", "-o", "wide"],
        ["groups", "-o", "wide"], ["removals"], ["commands"], ["clusters"], ["log"],
        ["log", "-o", "wide"], ["log", "-o", "yaml"], ["log", "-o", "jsonl"],
        ["why", "n1"], ["why", "g1"], ["why", "n1", "--all"],
        ["why", "1"], ["at", "now"], ["node", "n1"], ["diff", "1", "now"], ["proposals", "--all"],
        ["why", "g1", "--all"], ["wait", "--for", "group/g1=leader", "--timeout", "1ms"],
        ["remove", "n2", "--dry-run"], ["nodes", "-o", "json"], ["nodes", "-o", "yaml"],
        ["nodes", "-o", "name"], ["why", "n1", "--all", "-o", "json"],
    ]

    @Test func `escape codes in a reason are shown as text`() async throws {
        try await Scene.withManager { scene in
            let json = #""\u001b]0;owned\u0007\u001b[31m\u202eevil""#
            try await scene.publish([
                Scene.event(
                    "nodeLeaving", #"{"cluster":"orders",\#(Scene.identity(1)),"reason":\#(json)}"#)
            ])
            let run = try await scene.muster("extend", "n1", "--reason", Self.hostile)
            #expect(run.status == 6)
            try await eventually("the wish to leave is decided") {
                try await scene.muster("log", "-o", "wide").out.contains(
                    "asks to be removed: \\u{1b}]0;owned")
            }
            try await checkAll(scene, says: "evil")
        }
    }

    /// Names in inputs are checked. A journal that another program wrote may contain any name.
    @Test func `escape codes in a name of a forged journal record are shown as text`() async throws
    {
        try await Scene.withFacts { scene in
            try await scene.running {
                try await scene.waitUntilDecided()
                try await scene.muster("configure", "--cluster", "orders")
            }
            try forge(scene, after: "nodeStarted", "n1")
            let nodes = try await scene.muster("nodes")
            #expect(nodes.status == 0 && nodes.out.contains("evil"), "\(nodes.out) \(nodes.err)")
            try await checkAll(scene, says: "evil")
        }
    }

    @Test func `escape codes in a group's name are shown as text in the live lines of a change`()
        async throws
    {
        try await Scene.withFacts { scene in
            try await scene.running {
                try await scene.waitUntilDecided()
                try await scene.muster(
                    "configure", "--cluster", "orders", "--lease", "20m", "--removal-delay", "2h",
                    "--observation-age-max", "2h")
                try await scene.publish(scene.beats + [Scene.nodeUp(4)] + scene.beats)
                try await scene.muster("wait", "--for", "node/n4=up")
                try await scene.muster("add", "n4", "--id", "a1", "--no-wait")
                try await eventually("the join of n4 begins") {
                    try await scene.muster("node", "n4").out.contains("joining")
                }
            }
            try forge(scene, after: "sagaStarted", "g1")
            let words = ["add", "n4", "--id", "a1", "--timeout", "2s"]
            let plain = try await scene.terminal(words, environment: ["NO_COLOR": "1"]).end()
            #expect(plain.status == 8, "\(plain.out)")
            #expect(plain.out.contains("join n4, 0 of 1 groups done"), "\(plain.out)")
            let line = "  \\u{1b}]0;owned\\u{7}\\u{1b}[31m\\u{202e}evil  starting the server"
            #expect(plain.out.contains(line), "\(plain.out)")
            #expect(Self.isClean(plain.out, onTerminal: true), "\(plain.out)")
        }
    }

    /// Appends a copy of the first record with this event. The copy extends the chain, and has a
    /// hostile text in place of the given name.
    private func forge(_ scene: Scene, after event: String, _ name: String) throws {
        let place = "FROM records WHERE topic = 'journal' AND json_extract(value, '$.cluster')"
        func record(_ what: String) throws -> [UInt8] {
            let text = try scene.sqlite("SELECT value \(place) = 'orders' \(what) LIMIT 1")
            return Array(text.utf8.dropLast())
        }
        let head = try record("ORDER BY offset DESC")
        let model = try record("AND value LIKE '%\(event)%' ORDER BY offset")
        let decided = try #require(JournalEnvelope(of: head))
        let envelope = JournalEnvelope(
            extending: Head(sequence: decided.sequence, hash: SHA256.hash(of: head)),
            of: decided.cluster)
        let start = try #require(JournalEnvelope(of: model)).prefix.count
        let content = String(decoding: model.dropFirst(start), as: UTF8.self)
            .replacingOccurrences(
                of: "\"\(name)\"", with: #""\u001b]0;owned\u0007\u001b[31m\u202eevil""#
            )
            .replacingOccurrences(of: "'", with: "''")
        let value = String(decoding: envelope.prefix, as: UTF8.self) + content
        try scene.sqlite(
            """
            INSERT INTO records SELECT topic, partition, max(offset) + 1, max(time), key, headers, \
            '\(value)' \(place) = 'orders'
            """)
    }

    private func checkAll(_ scene: Scene, says: String) async throws {
        var isSaid = false
        for words in queries {
            let pipe = try await scene.muster.run(words)
            #expect(Self.isClean(pipe.out) && Self.isClean(pipe.err), "\(words)")
            isSaid = isSaid || pipe.out.contains(says)
            let screen = try await scene.terminal(words, environment: ["NO_COLOR": "1"]).end()
            #expect(Self.isClean(screen.out, onTerminal: true), "\(words): \(screen.out)")
        }
        #expect(isSaid, "no command shows the text, so nothing was tested")
    }

    /// Whether the text has no control characters except line ends, and on a terminal the codes
    /// with which the program clears lines.
    private static func isClean(_ text: String, onTerminal: Bool = false) -> Bool {
        var rest = text
        if onTerminal {
            rest = rest.replacing(/\u{1B}\[\dA/, with: "")
            for own in ["\u{1B}[K", "\u{1B}[J", "\r"] {
                rest = rest.replacingOccurrences(of: own, with: "")
            }
        }
        return !rest.unicodeScalars.contains {
            ($0.value < 0x20 && $0 != "\n" && $0 != "\r") || $0.value == 0x7F
                || (0x80..<0xA0).contains($0.value) || $0.value == 0x202E
        }
    }
}
