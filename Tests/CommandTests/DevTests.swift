import Foundation
import MusterHTTP
import MusterTesting
import MusterTools
import Testing

/// The demonstration `muster dev --raft`, and queries about the log that it writes.
@Suite(.enabled(if: Sweeps.areWanted), .timeLimit(.minutes(30)))
struct DevTests {
    @Test(arguments: SceneLog.all)
    func `dev shows a removal and a cancelled removal, and queries explain its journal`(
        on backend: SceneLog
    ) async throws {
        try await Scene.with(backend) { scene in
            let given = scene.muster.environment["MUSTER_LOG"]
            let run =
                try given.map { try scene.muster.start("dev", "--raft", "--verbose", "--log", $0) }
                ?? scene.muster.start("dev", "--raft", "--verbose", "--folder", "dev")
            let end = try await run.end()
            #expect(end.status == 0, "\(end.out) \(end.err)")
            for said in [
                "copies g1", "is removed (silence)", "its removal is cancelled", "Try next",
                "n4: publishes muster.nodeUp.v1", "rebuild the manager's live projection",
            ] {
                #expect(end.out.contains(said), "\(said): \(end.out)")
            }
            #expect(end.lines.contains { $0.hasPrefix("n4") && $0.contains("removed") })
            let log = given ?? "sqlite:" + scene.folder.appending(path: "dev/muster.db").path()
            let muster = Muster(
                folder: scene.folder,
                environment: scene.muster.environment.merging(["MUSTER_LOG": log]) {
                    $1
                })
            try await checkExplanation(muster)
            try await checkReplay(muster)
            try await checkAudit(muster, scene, hasStalled: hasStalled(end.out + end.err))
            if backend == .file {
                try await checkAuditWithoutHeartbeats(muster, scene)
                let again = try await muster("dev", "--folder", "dev")
                #expect(again.status == 64 && again.err.contains("already contains a log"))
            }
            let used = try await muster("dev", "--log", log)
            #expect(used.status == 64 && used.err.contains("is not new"), "\(used.err)")
        }
    }

    /// Whether the output of `dev` shows that the machine has stalled.
    private func hasStalled(_ text: String) -> Bool {
        ["deadlines restart", "removals are blocked", "did not run for"].contains {
            text.contains($0)
        }
    }

    /// Checks the order of the events of n4, and the proof of every added or removed member.
    private func checkExplanation(_ muster: Muster) async throws {
        let why = try await muster("why", "n4", "--all")
        var rest = Substring(why.out)
        for step in [
            "n4 reports that it is up", "syncGroup n4", "has joined", "n4 is suspected",
            "n4 is down", "will be removed at", "is blocked", "removeMember n4", "n4 was removed",
        ] {
            guard let found = rest.range(of: step) else {
                Issue.record("\(step) is missing or in the wrong place:\n\(why.out)")
                return
            }
            rest = rest[found.upperBound...]
        }
        let json = try await muster("why", "n4", "--all", "-o", "json").json()
        let decisions = try #require(json["decisions"] as? [[String: Any]])
        var commands = 0
        for decision in decisions {
            for event in try #require(decision["events"] as? [[String: Any]]) {
                guard event["command"] != nil, event["event"] as? String == "commandIssued" else {
                    continue
                }
                commands += 1
                let proofs = try #require(event["proofs"] as? [[String: Any]])
                let sentence = event["sentence"] as? String ?? ""
                if sentence.contains("addMember") || sentence.contains("removeMember") {
                    #expect(proofs.first?["verdict"] as? String == "allowed", "\(event)")
                }
            }
        }
        #expect(commands >= 8)
    }

    /// Checks that two replays give the same hash, and that a snapshot gives the same tables as the
    /// whole journal.
    private func checkReplay(_ muster: Muster) async throws {
        let hashes = try await [
            muster("replay", "-o", "json").json(), muster("replay", "-o", "json").json(),
        ].map { $0["hash"] as? String }
        #expect(hashes[0] == hashes[1] && hashes[0] != nil)
        let nodes = try await muster("nodes", "-o", "json")
        #expect(nodes.err.contains("snapshot"), "\(nodes.err)")
        let at = try await muster("at", "now", "-o", "json").json()
        // These members follow from findings. Those need heartbeats, which the journal does not have.
        let ofFindings = [
            "finding", "statusLabel", "condition", "conditionSince", "groupConditions",
            "removalLabel",
            "reason",
            "reasonLabel",
        ]
        func recorded(in page: [String: Any]) throws -> NSArray {
            let rows = try #require(page["nodes"] as? [[String: Any]])
            return NSArray(array: rows.map { $0.filter { !ofFindings.contains($0.key) } })
        }
        #expect(
            try recorded(in: nodes.json()) == recorded(in: at),
            "the snapshot differs from the journal")
        let removed = try await muster("wait", "--for", "node/n4=removed", "--timeout", "1s")
        #expect(removed.status == 0, "\(removed.out)")
    }

    /// Checks that the log verifies, and that back-tests show the effect of longer delays.
    ///
    /// - Parameter hasStalled: then a back-test may not reproduce all decisions of the journal.
    private func checkAudit(_ muster: Muster, _ scene: Scene, hasStalled: Bool) async throws {
        func isMissed(_ row: [String: Any]) -> Bool {
            hasStalled && row["verdict"] as? String == "onlyJournal"
        }
        let verified = try await muster("verify", "-o", "json")
        #expect(verified.status == 0, "\(verified.out)")
        let inputs = try #require(try verified.json()["inputs"] as? [String: Any])
        #expect(inputs["skipped"] as? Int == 0 && inputs["unreadable"] as? Int == 0)
        try scene.write("removal-delay: 5h\n", to: "patient.yaml")
        let test = try await muster("backtest", "--policy", "patient.yaml", "-o", "json")
        #expect(test.status == 0, "\(test.err)")
        let json = try test.json()
        let removals = try #require(json["removals"] as? [[String: Any]])
        #expect(removals.map { $0["node"] as? String } == ["n4"], "\(test.out)")
        let removal = try #require(removals.first)
        if !isMissed(removal) {
            #expect(removal["verdict"] as? String == "onlyRecorded" && removal["recorded"] != nil)
        }
        #expect(removal["other"] == nil)
        #expect(removal["journal"] != nil, "the removal has its time in the journal")
        let promotions = try #require(json["promotions"] as? [[String: Any]])
        #expect(promotions.count == 6, "\(test.out)")
        // n2 and n3 catch up at the same moment. A replay may take them in the other order, and then
        // finds one of them promoted already. It has to say so. n4 joins alone.
        let notes = try #require(json["notes"] as? [String]).joined()
        for row in promotions where row["verdict"] as? String != "same" {
            let node = try #require(row["node"] as? String)
            #expect(row["verdict"] as? String == "onlyJournal", "\(test.out)")
            #expect(hasStalled || node != "n4" && notes.contains("of \(node)"), "\(test.out)")
        }
        try scene.write("stabilization: 30s\n", to: "slow.yaml")
        let slow = try await muster("backtest", "--policy", "slow.yaml", "-o", "json")
        #expect(slow.status == 0, "\(slow.err)")
        let later = try #require(try slow.json()["promotions"] as? [[String: Any]])
        #expect(
            later.count >= 6 && later.allSatisfy { $0["verdict"] as? String != "same" },
            "\(slow.out)")
    }

    /// Checks a back-test after the heartbeats were deleted. It derives them from the journal.
    private func checkAuditWithoutHeartbeats(_ muster: Muster, _ scene: Scene) async throws {
        try FileManager.default.removeItem(
            at: scene.folder.appending(path: "dev/muster.db-heartbeats"))
        let blind = try await muster("backtest", "--policy", "patient.yaml", "-o", "json")
        #expect(blind.status == 0, "\(blind.err)")
        let assumed = try blind.json()
        #expect(assumed["heard"] as? Int == 0 && (assumed["assumed"] as? Int ?? 0) > 0)
        let again = try #require(assumed["removals"] as? [[String: Any]])
        #expect(again.map { $0["verdict"] as? String } == ["onlyRecorded"], "\(blind.out)")
        let notes = try #require(assumed["notes"] as? [String])
        #expect(notes.contains { $0.contains("from the journal") }, "\(notes)")
    }

    @Test func `dev creates no files if its port is in use`() async throws {
        let address = try #require(ListenAddress("127.0.0.1:0"))
        let server = try HTTPServer(HTTPSettings(address: address)) { _ in
            .prompt(.problem(404, "nothing"))
        }
        try await Scene.with { scene in
            let run = try await scene.muster(
                "dev", "--log", "sqlite:story.db", "--folder", "story", "--listen",
                "\(server.address)")
            #expect(run.status == 1 && run.err.contains("in use"), "\(run.err)")
            let left = try FileManager.default.contentsOfDirectory(atPath: scene.folder.path())
            #expect(left.isEmpty, "\(left)")
        }
        withExtendedLifetime(server) {}
    }

    @Test func `dev --stay keeps the fleet running until SIGTERM`() async throws {
        try await Scene.with { scene in
            let run = try scene.muster.start(
                "dev", "--raft", "--stay", "-o", "json", "--log",
                "sqlite:\(scene.folder.path())/stay.db")
            try await run.until("the nodes continue to run")
            let json = try JSONSerialization.jsonObject(with: Data(run.out.utf8))
            let result = try #require(json as? [String: Any])
            let url = try #require(result["log"] as? String)
            let replayed = try #require(result["replayed"], "\(result)")
            let past = try await scene.muster("at", "\(replayed)", "--log", url)
            #expect(past.lines.contains { $0.hasPrefix("n4") && $0.contains("removed") })
            // On a busy machine, the fleet may be unhealthy for some seconds.
            try await eventually("the fleet is healthy") {
                try await scene.muster("status", "--log", url).status == 0
            }
            run.signal(SIGTERM)
            let end = try await run.end()
            #expect(end.status == 0 && !end.isSignal, "\(end.err)")
        }
    }
}
