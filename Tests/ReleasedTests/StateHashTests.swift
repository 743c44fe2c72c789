import Foundation
import MusterReleases
import Testing

/// A change of the fold changes state hashes, and needs a new `Checkpoint.foldVersionOfProgram`.
///
/// After that, `MUSTER_REWRITE=1` records the hashes of the new version.
@Suite(.timeLimit(.minutes(30))) struct StateHashTests {
    @Test(arguments: FrozenRelease.logs)
    func `a frozen log has one state hash for each hash version`(_ log: FrozenLog) async throws {
        let run = try await log.withCopy { await $0(["replay", "-o", "json"]) }
        let result = try #require(Answer.parse(run.out) as? [String: Any])
        let version = try #require(result["hashVersion"] as? Int)
        let found = "\(version) \(try #require(result["hash"] as? String))\n"
        let file = FrozenRelease.home.appending(
            path: "../state-hashes/\(log.release.number)-\(log.name)")
        let recorded = try? String(contentsOf: file, encoding: .utf8)
        if ProcessInfo.processInfo.environment["MUSTER_REWRITE"] == "1",
            recorded?.hasPrefix("\(version) ") != true
        {
            return try found.write(to: file, atomically: true, encoding: .utf8)
        }
        #expect(found == recorded)
    }
}
