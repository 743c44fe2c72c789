import Foundation
import MusterModel
import MusterTools
import MusterWire
import Testing

/// A policy with an additional member, as a later release could have it.
private struct LaterPolicy: WireObject, Equatable {
    var policy = Policy()
    var drainDelay: Duration = .zero

    static var zero: LaterPolicy { LaterPolicy() }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try policy.visit(&field)
        try field("drainDelay", &drainDelay, default: .zero, "A made-up member.")
    }
}

/// Compatible additions of a later release, and their effect on the data of this release and
/// earlier ones.
struct LaterReleaseTests {
    private static func bytes(_ value: some WireForm) -> [UInt8] { value.json() }

    /// The values of the journals in the logs that earlier releases wrote.
    private static func journals() throws -> [(log: String, values: [[UInt8]])] {
        let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .appending(path: "Released")
        let files = try FileManager.default.subpathsOfDirectory(atPath: root.path())
        return try files.sorted().compactMap { name in
            let file = root.appending(path: name).path()
            let command: String
            if name.hasSuffix(".db.gz") {
                command = """
                    folder=$(mktemp -d) && gunzip -c '\(file)' > "$folder/log.db" && \
                    sqlite3 -batch "$folder/log.db" "SELECT value FROM records WHERE \
                    topic = 'journal' ORDER BY partition, offset"; rm -r "$folder"
                    """
            } else if name.contains("journal"), name.hasSuffix(".txt.gz") {
                command = "gunzip -c '\(file)'"
            } else {
                return nil
            }
            return (name, try output(of: command).split(separator: 0x0A).map { [UInt8]($0) })
        }
    }

    private static func output(of command: String) throws -> Data {
        try Tool.run(["sh", "-c", command])
    }

    @Test func `the policies of the frozen logs are read with an additional member`() throws {
        var policies = 0
        for (log, values) in try Self.journals() {
            #expect(!values.isEmpty, "\(log)")
            for value in values where !JournalHeader.begins(value) {
                try JSONReader().read(value, .exact) { root throws(JSONReadError) in
                    var record = try root.object()
                    var decision = try record.required("decision").object()
                    // The repaired log still contains the record that the repair skips.
                    guard let events = decision.member("events") else {
                        #expect(log.contains("mended"))
                        return
                    }
                    for element in try events.array() {
                        var event = try element.object()
                        guard let member = event.member("policy") else { continue }
                        let later = try LaterPolicy(reading: member)
                        let policy = try Policy(reading: member)
                        #expect(later == LaterPolicy(policy: policy, drainDelay: .zero))
                        #expect(Self.bytes(later) == Self.bytes(later.policy))
                        policies += 1
                    }
                }
            }
        }
        #expect(policies > 0)
    }

    private static func decision(
        of value: [UInt8], _ reader: JournalRecordReader, mayBeDamaged: Bool
    ) throws -> Decision? {
        do {
            return try reader.decision(of: value, withEvent: true)
        } catch {
            if mayBeDamaged { return nil }
            throw error
        }
    }

    @Test func `each decision of the frozen logs is written again with the same bytes`() throws {
        let reader = JournalRecordReader()
        var count = 0
        for (log, values) in try Self.journals() {
            for value in values where !JournalHeader.begins(value) {
                guard let envelope = JournalEnvelope(of: value) else { continue }
                // One log was repaired. It still contains the damaged record that the repair skips.
                guard
                    let decision = try Self.decision(
                        of: value, reader, mayBeDamaged: log.contains("mended"))
                else { continue }
                #expect(JournalRecord(envelope, decision).bytes == value, "\(log)")
                count += 1
            }
        }
        #expect(count > 400)
    }

    @Test func `a missing member of a policy has its default value`() throws {
        let text = String(decoding: Self.bytes(Policy()), as: UTF8.self)
        // Later members are not written while they have their initial value.
        for member in Policy.members where member.isAlwaysWritten {
            let pattern = try Regex("\"\(member.name)\":(\"[^\"]*\"|[0-9]+|\\[\\]),?")
            let without = text.replacing(pattern, with: "").replacing(",}", with: "}")
            #expect(without.utf8.count < text.utf8.count)
            let policy = try reading(without, .exact) { value throws(JSONReadError) in
                try Policy(reading: value)
            }
            #expect(policy == Policy(), "\(member.name)")
        }
    }

    @Test func `an unknown member is damage unless a later version wrote the record`() throws {
        var later = LaterPolicy()
        later.drainDelay = .seconds(5)
        let event = String(
            decoding: Self.bytes(Event.cluster(.policyConfigured(Policy()))), as: UTF8.self)
        let policy = String(decoding: Self.bytes(Policy()), as: UTF8.self)
        let new = event.replacing(
            policy, with: String(decoding: Self.bytes(later), as: UTF8.self))
        #expect(new.contains(#""drainDelay":"5000""#))
        for (version, isLater) in [(Release.version, false), ("0.1.0", false), ("9.0.0", true)] {
            var decision = Sample.decision(.timer(.liveness), [], full: false)
            decision.manager.version = version
            let record = String(
                decoding: JournalRecord(GoldenMessages.envelope, decision).bytes, as: UTF8.self
            ).replacing(#""events":[]"#, with: #""events":[\#(new)]"#)
            #expect { try JournalRecordReader().decision(of: Array(record.utf8)) } throws: {
                error in
                switch error as? DecisionError {
                case .newer(version, let error)?: isLater && error.isUnknown
                case .damaged(let error)?: !isLater && error.isUnknown
                default: false
                }
            }
        }
    }
}
