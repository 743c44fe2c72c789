import MusterFindings
import MusterLog
import MusterModel
import MusterState
import MusterTesting
import MusterWire
import Testing

/// One fault, and what an operator does who follows its finding.
enum Incident {
    /// - Parameters:
    ///   - nodes: the subjects of the finding.
    ///   - says: the words of the finding or of its guide that `remedy` follows.
    case cluster(
        String = IncidentScene.threeVoters, fault: [IncidentStep], nodes: [String] = [],
        says: String, remedy: [IncidentStep])
    case log(
        fault: (LogScene) async throws -> Void, says: String,
        remedy: (LogScene) async throws -> Void)

    static func leading(to code: FindingCode) -> Incident {
        switch code {
        case .journalDamaged: missingDecision
        case .inputsLost: deletedInputs
        case .logFull:
            .log(
                fault: { $0.isDiskFull = true }, says: "free some space",
                remedy: { $0.isDiskFull = false })
        case .kafkaFault:
            .log(
                fault: { $0.faults = [BrokerFault(.replicas, "muster.journal has 1 of 3")] },
                says: "start the missing brokers", remedy: { $0.faults = [] })
        case .noManager:
            .log(
                fault: { try await $0.play(["away; wait 30s"]) }, says: "`muster manager`",
                remedy: { try await $0.play(["takeover"]) })
        case .decisionsLate:
            .cluster(
                fault: ["away; silence n3; contact n3; wait 40s"], says: "start a manager",
                remedy: ["takeover; return n3"])
        case .clockBehind: clockSetBack
        case .inputsRejected: malformedEvent
        case .decisionTooLarge: oversizedJoin
        case .logSettings:
            .log(
                fault: { try $0.sql("DELETE FROM topics WHERE name = 'members'") },
                says: "`muster topics check`",
                remedy: {
                    try await $0.run([
                        "topics", "create", "--partitions", "\(ScriptJournal.partitions)",
                    ])
                })
        case .managerWarning:
            .log(
                fault: warning("its certificate expires soon; renew it"), says: "renew it",
                remedy: warning(""))
        case .held:
            .cluster(
                fault: ["request hold n3; wait 5s; silence n3; wait 40s"], nodes: ["n3"],
                says: "`muster release n3 --claim c-",
                remedy: ["restart n3; request release n3"])
        case .paused:
            .cluster(
                fault: ["request pause"], says: "`muster resume --claim c-",
                remedy: [.followAdvice])
        case .approvalWaits:
            .cluster(
                fault: ["policy joins=propose; up n4; wait 10s"], says: "`muster proposals`",
                remedy: ["request approve first"])
        case .duplicateNode:
            .cluster(
                fault: ["clone n3; wait 30s"], nodes: ["n3"],
                says: "restart the agent of the real",
                remedy: ["unclone n3; wait 15s; restart n3"])
        case .separateGroup:
            .cluster(
                fault: ["apart n3 9; wait 30s"], nodes: ["n3"], says: "move its data away",
                remedy: ["silence n3; together n3; wait 15s; wipe n3"])
        case .foreignData:
            .cluster(
                fault: ["anew n3 other; wait 30s"], nodes: ["n3"], says: "move its data away",
                remedy: ["silence n3; together n3; wait 15s; wipe n3"])
        case .lastCopyMissing:
            .cluster(
                fault: [.stream(on: "n3"), "silence n3; wait 15s; disk n3; wait 30s"],
                nodes: ["n3"], says: "`muster replace n3", remedy: [.followAdvice])
        case .diskLost:
            .cluster(
                fault: [
                    "policy replacement=observe; silence n3; wait 15s; disk n3",
                    .stopServer(of: "n3"), "wait 30s",
                ],
                nodes: ["n3"], says: "`muster replace n3",
                remedy: [.followAdvice, "wait 10s; trouble n3 over"])
        case .wrongServer:
            reported(.wrongServer, "the server at its endpoint is n2", "correct --endpoint")
        case .serverUnobserved:
            reported(
                .accessRefused, "the server refuses the agent's password", "correct the password")
        case .nodesSilent:
            .cluster(
                fault: ["silence n1 n2 n3; wait 2m"], nodes: ["n1", "n2", "n3"],
                says: "start the agents", remedy: ["restart n1 n2 n3; wait 1m"])
        case .memberDown:
            .cluster(
                fault: ["silence n3; wait 2m"], nodes: ["n3"], says: "start a new node",
                remedy: ["up n4; wait 1m"])
        case .agentSilent:
            .cluster(
                fault: ["silence n3; contact n3; wait 2m"], nodes: ["n3"],
                says: "restart its agent", remedy: ["restart n3"])
        case .dataCorrupt:
            reported(
                .corrupt, "its data differs from that of the leader",
                "give it the data of the leader")
        case .diskFull: reported(.diskFull, "its disk has 12 MB free", "free some space")
        case .addressWrong:
            reported(
                .addressWrong, "it is listed with another port",
                "start the server with the address in the list")
        case .serverDown:
            .cluster(
                fault: [.stopServer(of: "n3"), "wait 2m"], nodes: ["n3"], says: "start it",
                remedy: ["server n3 on; trouble n3 over"])
        case .serverSilent: reported(.serverSilent, "its server does not answer", "restart it")
        case .networkPartition:
            .cluster(
                fault: [.cut("n3", from: "n1", "n2"), "lag n3 100000; wait 30s"], nodes: ["n3"],
                says: "the firewalls", remedy: ["lag n3 0", .report(on: "n1", "n2", "n3")])
        case .engineAlarm:
            reported(.alarm, "its memory alarm blocks publishers", "raise the memory limit")
        case .reportContradicted:
            .cluster(
                fault: ["dispute g1 n3; dispute g1 n3; wait 2m"],
                says: "restart the server of its leader", remedy: ["restart n1; elect n2"])
        case .majorityLost:
            .cluster(
                fault: ["server n2 off; server n3 off; wait 30s"], nodes: ["n2", "n3"],
                says: "start n2 n3 again", remedy: ["server n2 on; server n3 on"])
        case .leaderUnknown:
            .cluster(
                fault: ["views none; wait 40s"], nodes: ["n1", "n2", "n3"],
                says: "the agents of its voters", remedy: ["views good"])
        case .voterUnhealthy:
            .cluster(
                fault: ["lag n3 100000; wait 30s"], nodes: ["n3"], says: "check the server of n3",
                remedy: ["lag n3 0"])
        case .voterUnstable:
            .cluster(
                fault: Array(repeating: "silence n3; wait 40s; return n3; wait 10s", count: 3),
                nodes: ["n3"], says: "look for crashes", remedy: ["wait 20m"])
        case .leaderUnstable:
            .cluster(
                fault: [
                    "elect n2; wait 20s; elect n3; wait 20s; elect n1; wait 20s; elect n2; wait 5s"
                ],
                says: "raise the engine's election timeout", remedy: ["wait 1s"])
        case .copiesMissing:
            .cluster(
                fault: [.stream(on: "n1", "n2", "n3", wanted: 5)], says: "lower the wanted number",
                remedy: [.stream(on: "n1", "n2", "n3", wanted: 3)])
        case .removalsSuspended:
            .cluster(fault: ["blind; wait 5s"], says: "the manager's connection", remedy: ["sight"])
        case .removalBlocked:
            .cluster(
                fault: ["leave n3; wait 30s"], nodes: ["n3"], says: "start a new node",
                remedy: ["up n4; wait 1m"])
        case .changeStuck:
            .cluster(
                fault: ["policy catchUpTimeout=1m; defect n4 stalls; up n4; wait 90s"],
                nodes: ["n4"], says: "check the server of n4",
                remedy: ["defect n4 none", .followAdvice])
        case .nodeAvoided:
            .cluster(
                IncidentScene.placed, fault: ["defect n4 rejects; up n4; wait 2m"], nodes: ["n4"],
                says: "Remove the cause", remedy: ["defect n4 none; wait 15m"])
        case .diskStaysFull:
            .cluster(
                IncidentScene.placed, fault: ["size g1 100; space n3 1000 880; wait 30s"],
                nodes: ["n3"], says: "add a node", remedy: ["space n4 1000; up n4; wait 1m"])
        case .tooFewVoters:
            .cluster(
                fault: ["policy minVoters=5; wait 5s"], says: "add a node",
                remedy: ["up n4; up n5; wait 1m"])
        case .fragileGroup:
            .cluster(fault: ["up n4; wait 1m"], says: "three or five voters", remedy: ["up n5"])
        case .weakerProof:
            .cluster(
                fault: [.stream(on: "n1", "n2", "n3", isProved: false)], says: "\"proved\":true",
                remedy: [.stream(on: "n1", "n2", "n3")])
        case .nodeWarning:
            reported(.certificateExpiring, "its certificate expires in 5 days", "renew it")
        case .nodeOutside:
            .cluster(
                IncidentScene.fiveVoters, fault: ["hand remove n5; wait 30s"], nodes: ["n5"],
                says: "`muster add", remedy: ["request add n5 wipe"])
        case .groupGone:
            .cluster(
                fault: [unreportedDeletion, "wait 30s; policy join=listed"],
                says: "publish group-deleted", remedy: ["deny n1 g2"])
        case .listSuspended: memberWithRaftGroup
        case .nodeUnannounced: heartbeatWithoutStart
        case .drained:
            .cluster(
                "away", fault: listOfTwo + [.listed("r1", .drain(node: first))], nodes: ["n1"],
                says: "`muster release n1 --claim r1`",
                remedy: [.listed("r2", .release(node: first))])
        case .noReadyMember:
            .cluster(
                "away", fault: [.listed(.nodeUp, "n1"), .listed("r1", .drain(node: first))],
                nodes: ["n1"], says: "`muster release n1 --claim r1`",
                remedy: [.listed("r2", .release(node: first))])
        case .nodeDisplaced:
            .cluster(
                "away",
                fault: listOfTwo + [.listed(.nodeUp, "n3") { $0.address = "n1:80" }],
                nodes: ["n1"], says: "`muster remove n1`",
                remedy: [.listed("r1", .remove(node: first))])
        case .dataUnconfirmed:
            .cluster(
                "away", fault: listOfTwo + [.listed(.nodeUp, "n1")], nodes: ["n1"],
                says: "`muster adopt --identity-of n1`",
                remedy: [.listed("r1", .adopt(node: first))])
        case .dataAway:
            .cluster(
                "away",
                fault: listOfTwo + [
                    .listed(.nodeDown, "n2"), .listed(.nodeDown, "n1"),
                    .listed(.nodeUp, "n2") { $0.blank = false },
                ], nodes: ["n1"], says: "start n1",
                remedy: [.listed(.nodeUp, "n1") { $0.blank = false }])
        case .noServer:
            .cluster(
                "policy join=listed", fault: ["up n1; wait 10s"], says: "Start the first server",
                remedy: ["policy listed=n1; found g1 n1"])
        }
    }

    private static let first = NodeID(unchecked: "n1")

    private static var listOfTwo: [IncidentStep] {
        [
            .listed(.nodeUp, "n1") { $0.address = "n1:80" }, .listed(.nodeUp, "n2"),
            .listed(.synced, "n2"),
        ]
    }

    /// No manager decides for that cluster in a script, so the process is stopped instead of being announced.
    private static var heartbeatWithoutStart: Incident {
        .log(
            fault: { scene in
                var heartbeat = Heartbeat(identity: NodeIdentity(first), boot: .unknown, copies: [])
                heartbeat.isShort = true
                let record = InputMessage(ClusterID(unchecked: "web"), .heartbeat(heartbeat))
                    .outgoing(EventOrigin(id: "h1", source: "/script"))
                _ = try await scene.log.append(NewRecord(record, 0))
                try await scene.play(["wait 4s"])
            }, says: "Stop it", remedy: { try await $0.play(["wait 30s"]) })
    }

    private static var malformedEvent: Incident {
        .log(
            fault: { scene in
                let record = QuarantineRecord(
                    JSONReadError(sentence: "the node is missing"),
                    at: Position(TopicPartition(.events, 0), .zero), key: Array("orders".utf8),
                    headers: [], value: [], sha256: .zero)
                _ = try await scene.log.append(NewRecord(record.outgoing(), 0))
            }, says: "Correct the publisher", remedy: { try await $0.play(["wait 301s"]) })
    }

    private static var memberWithRaftGroup: Incident {
        let node = NodeID(unchecked: "n1")
        let group = NodeGroup(
            group: GroupID(unchecked: "g1"), capabilities: Capabilities(), applied: nil)
        let ofRaft = NodeUp.voter(NodeIdentity(node), boot: .unknown, groups: [group])
        let adoption = Request(
            id: RequestID(unchecked: "r1"), principal: Principal(unchecked: "ann"), reason: "",
            validFor: .seconds(60), onlyAt: nil, overrides: [], action: .adopt(node: nil))
        return .cluster(
            "away",
            fault: [
                .inList(.fact(.lifecycle(LifecycleEvent(.nodeUp, of: node)))),
                .inList(.fact(.nodeUp(ofRaft))),
            ], nodes: ["n1"], says: "`muster adopt`", remedy: [.inList(.request(adoption))])
    }

    /// A problem that the agent of n3 reports until somebody has followed its advice.
    private static func reported(_ code: NodeProblem.Code, _ text: String, _ advice: String)
        -> Incident
    {
        .cluster(
            fault: [
                .report(NodeProblem(untyped: code, text, advice: advice), on: "n3"), "wait 30s",
            ],
            nodes: ["n3"], says: advice, remedy: [.report(on: "n3")])
    }

    private static func warning(_ text: String) -> (LogScene) async throws -> Void {
        { scene in
            scene.manager.warning = text
            try await scene.play(["wait 1s"])
        }
    }

    private static var unreportedDeletion: IncidentStep {
        IncidentStep { scene in
            let group = GroupID(unchecked: "g2")
            scene.runner.world.groups[group] = nil
            for node in scene.world.nodes.keys {
                scene.runner.world.nodes.update(node) {
                    $0.groups.removeAll { $0.group == group }
                    $0.groupsVersion += 1
                }
                scene.runner.announce(node)
            }
        }
    }

    /// One group with a huge name stands for many thousands. The manager is away, because it cannot write the decision.
    private static var oversizedJoin: Incident {
        let group = String(repeating: "g", count: 4_200_000)
        let openPolicy = IncidentStep { scene in
            var policy = scene.world.policy
            policy.joinPolicy = .open
            scene.runner.world.state.apply(.cluster(.policyConfigured(policy)), id: .zero)
        }
        return .cluster(
            "cluster n1 n2 n3 groups g1 \(group); policy join=listed; wait 6s",
            fault: ["up n4; wait 4s; away", openPolicy],
            says: "use fewer groups", remedy: ["delete \(group); takeover"])
    }

    private static var missingDecision: Incident {
        let record = "FROM records WHERE topic = 'journal' AND offset = 7"
        return .log(
            fault: { scene in
                try await scene.play(["request pause; request resume"])
                try scene.sql("CREATE TABLE backup AS SELECT * \(record); DELETE \(record)")
            }, says: "restore the log from a backup",
            remedy: { try $0.sql("INSERT INTO records SELECT * FROM backup") })
    }

    private static var deletedInputs: Incident {
        .log(
            fault: { try $0.sql("DELETE FROM records WHERE topic = 'events'") },
            says: "`muster rebase --lost",
            remedy: { scene in
                let text = try await scene.findings().map(\.text).joined()
                let command = try #require(text.firstMatch(of: /`muster (rebase [^`]+)`/))
                try await scene.run(command.1.split(separator: " ").map(String.init))
                // The command appends at the real time.
                try scene.sql(
                    "UPDATE records SET time = min(time, \(scene.cluster.world.now.milliseconds))")
            })
    }

    private static var clockSetBack: Incident {
        .log(
            fault: { scene in
                try await scene.play(["wait 1m; request pause; request resume"])
                for suffix in ["", "-heartbeats"] {
                    try scene.sql("UPDATE records SET time = time - 30000", inFileEnding: suffix)
                }
            }, says: "correct the clock",
            remedy: { try await $0.play(["wait 6s"]) })
    }
}
