import Foundation
import Testing

/// What a run of `muster verify` has said.
struct AuditResult: CustomStringConvertible {
    let run: Muster.Run
    private let json: [String: Any]

    init(_ run: Muster.Run) throws {
        self.run = run
        json = run.out.isEmpty ? [:] : try run.json()
    }

    var status: Int32 { run.status }
    var verdict: String { json["verdict"] as? String ?? "" }
    var checked: String { json["checked"] as? String ?? "" }
    var end: String { json["end"] as? String ?? "" }
    var findings: [[String: Any]] { json["findings"] as? [[String: Any]] ?? [] }
    var kinds: [String] { findings.compactMap { $0["kind"] as? String } }
    var passes: Bool { status == 0 && verdict.hasPrefix("intact") }
    var fails: Bool { status != 0 && !verdict.contains("intact") }
    var description: String { "\(status) \(run.out) \(run.err)" }
}

extension Scene {
    /// Runs `muster verify` within the test process.
    func audit(_ words: String..., environment: [String: String] = [:]) async throws -> AuditResult
    {
        var auditor = muster
        auditor.environment.merge(environment) { $1 }
        return try AuditResult(await auditor.runInProcess(["verify", "-o", "json"] + words))
    }

    /// The absolute path of a file in the folder.
    func path(_ name: String) -> String { folder.appending(path: name).path() }

    /// Deletes all that could contradict the journal, as a careful forger does.
    func coverTracks() throws { try sqlite("DELETE FROM records WHERE topic != 'journal'") }

    /// Runs the body on the log of a stopped manager. `orders` is in partition 0, and `billing` in partition 1.
    /// Each is a list whose node n2 has joined and left.
    static func withTwoLists(_ body: (Scene) async throws -> Void) async throws {
        try await with(.file) { scene in
            try await scene.prepare("topics", "create", "--partitions", "2")
            try await scene.running {
                let story = [
                    "nodeUp n1", "nodeUp n2", "synced n2", "nodeUp n3", "synced n3",
                    "nodeLeaving n2",
                ]
                for step in story.map({ $0.split(separator: " ") }) {
                    try await scene.publish(
                        ["orders", "billing"].map {
                            event(String(step[0]), #"{"cluster":"\#($0)","node":"\#(step[1])"}"#)
                        })
                    try await scene.waitUntilDecided()
                }
            }
            try await body(scene)
        }
    }
}
