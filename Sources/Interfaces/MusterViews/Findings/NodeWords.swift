internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState

/// The sentences for the symptoms of a node.
struct NodeWords {
    let context: SymptomWords
    let node: NodeID

    private static let rejoining =
        "if you add a removed node again, Muster starts its server with a copy of the data of the others, which replaces its old data"

    private var symptom: Symptom { context.symptom }
    private var requests: [Remedy] { context.requests }
    private var firstGroup: String { symptom.groups.first?.text ?? "" }

    func wording(_ condition: NodeCondition) -> Wording {
        switch condition {
        case .down(let liveness, let outlook, let standby, let startRisk):
            DownMemberWords(context: context, node: node, outlook: outlook, startRisk: startRisk)
                .wording(liveness, standby: standby)
        case .agentSilent(let leader, let isBlocked): silentAgent(leader, isBlocked: isBlocked)
        case .unstable(let end):
            Wording(
                "voter \(node) has failed too often, and does not count as healthy before \(Messages.moment(end))",
                [
                    Remedy(
                        "to see its failures, run", CommandText("why", node.text, of: context.named)
                    ),
                    .guess("look for crashes, a high load or lost packets on \(node)"),
                ])
        case .neverHeard where requests.isEmpty:
            Wording("member \(node) has never sent a heartbeat", [.guess("start its agent")])
        case .neverHeard:
            Wording(
                "member \(node) is a learner that its leader does not reach, and it has never sent a heartbeat",
                [
                    .guess(
                        "if it is wanted, start its server at the address in the engine's list of members, and an agent beside it"
                    )
                ]
                    + requests,
                detail:
                    "somebody has added this learner outside of Muster. It can keep other nodes from joining"
            )
        case .forgottenAfterRemoval:
            Wording(
                "\(node) was removed from the cluster, but sends heartbeats again",
                ["restart its agent, so that Muster can stop its server or let it join again"])
        case .forgottenMember:
            Wording(
                "member \(node) was forgotten, so no change counts on it", ["restart its agent"])
        case .unannounced:
            Wording(
                "\(node) sends heartbeats, but has never announced itself, so they have no effect",
                ["its service must publish nodeUp when it starts"])
        case .reported(let problem): wording(problem)
        case .identityConflict(let refusal): identityConflict(refusal)
        case .startedOnOtherDisk:
            Wording(
                "\(node) has started with another disk, or an emptied one, and its earlier disk has just become silent",
                [
                    .mountEarlierDisk,
                    "otherwise look again in \(Messages.length(context.state.lease * Policy.downLeases))",
                ],
                detail:
                    "Muster first makes sure that no second machine runs as \(node) on the earlier disk"
            )
        case .agentOnOtherDisk(let store):
            Wording(
                "an agent runs as \(node) on disk \(store), but the cluster knows \(node) on a disk that is down",
                ["restart that agent if it is the right one, or stop it"])
        case .leadsSeparateGroup(let stray, let acceptance, let disk):
            wording(stray, acceptance, disk)
        case .hasDisplacedMajority(let stray, let voters):
            displacement(of: voters.spaced, by: stray)
        case .removedMembersRunAgain(let stray): removedMembers(in: stray.group)
        case .foreignData(let refusal, let isMember, let disk):
            foreignData(refusal, isMember: isMember, disk)
        case .otherDisk(let refusal):
            Wording(
                "member \(node) does not count: \(refusal.sentence)",
                (Messages.background(refusal, context.state, context.snapshot.evidence).map {
                    // The finding about a separate group has its own steps for the disk.
                    [context.state.nodes[node]?.strays.isEmpty == false ? .guess($0) : "\($0)"]
                } ?? []) + requests)
        case .emptyDiskAwaitsRequest:
            Wording(
                "member \(node) has started with an empty disk, and Muster is configured to repair that only on request",
                [Remedy.mountEarlierDisk] + requests.map { $0.prefixed(by: "otherwise") },
                detail:
                    "do not start its server by hand on the empty disk. The replacement removes the old member, adds \(node) "
                    + "again as a new one, starts its server, and lets it copy the data of the others"
            )
        case .ownDiskWithoutData:
            Wording("member \(node) has started on its own disk, but without its data", requests)
        case .emptyDiskOfUnknownMember(let group, let role): emptyDisk(in: group, role)
        case .overruled:
            Wording(
                "\(node) reports a term or a leader of \(firstGroup) that a majority contradicts, so these reports do not count",
                [
                    .guess(
                        "check that its server reaches the others, and that its agent watches that server"
                    ),
                    .guess("if somebody else uses its credential, revoke it"),
                ])
        case .leadsUnrecordedGroups: unrecordedGroups
        case .needsRequestToRejoin(let refusal, let isNeeded):
            Wording(
                "\(node) is up, but is no member: \(refusal.sentence)",
                isNeeded
                    ? requests
                    : [
                        "if you do not need \(node), stop its agent: the groups have enough voters without it"
                    ]
                        + requests.map { $0.prefixed(by: "otherwise") },
                detail: Self.rejoining)
        case .unfitNewcomer(let refusal):
            Wording(
                "\(node) is up, but cannot join: \(refusal.sentence)",
                [
                    "correct the setting, and restart its agent",
                    "if you do not need \(node), stop its agent",
                ])
        case .removedByOthers:
            Wording(
                "\(symptom.nodes.spaced) \(symptom.nodes.count == 1 ? "was" : "were") removed outside of Muster, and Muster accepts that",
                requests
                    + (requests.isEmpty
                        ? []
                        : ["if a removed machine is not to return, start a new node in its place"]),
                detail: requests.isEmpty ? nil : Self.rejoining)
        case .hasLeftForOtherCluster(let id):
            Wording(
                "the former member \(node) now has the data of another cluster, with the id \(Self.quoted(clusterID: id))",
                [
                    "if that is intended, stop its agent",
                    "otherwise keep clients away from its server, save what they have written there, and stop it",
                ], detail: "What clients write to that server does not reach this cluster")
        case .held(let hold): held(hold)
        case .permitted(let permit): permitted(permit)
        }
    }

    /// - Parameter leader: a leader that reaches the node's server; nil if that server leads.
    private func silentAgent(_ leader: NodeID?, isBlocked: Bool) -> Wording {
        let proof =
            leader.map { "the leader \($0) reaches it" } ?? "it leads, and other members follow it"
        let wasStopped = context.state.nodes[node]?.stopAnnounced == true
        let origin =
            wasStopped
            ? "It has announced its stop, so somebody has stopped it"
            : "It has announced no stop, so it has crashed, hangs, or cannot reach Muster's own log"
        let step =
            wasStopped
            ? "start its agent"
            : "if the agent runs, its output says why it cannot reach Muster's log, such as a firewall or a refused credential; "
                + "otherwise start or restart its agent"
        return Wording(
            isBlocked
                ? "the server of \(node) works: \(proof). Its agent sends no heartbeats while it cannot observe that server"
                : "the agent of \(node) is silent, but its server works: \(proof)",
            context.unlessPlanned(.guess(step)),
            detail: "the agent is Muster's process beside the server. \(origin). "
                + "Leave the server running: Muster removes no node for silence while its server works"
        )
    }

    private func permitted(_ permit: Permit) -> Wording {
        let (words, owner) = (PermitWords(of: node), permit.claim.owner)
        let finish = Remedy(
            "when the work on \(node) is done, \(owner) runs",
            words.finish(permit, of: context.named))
        let release = Remedy(
            "if \(owner) will not stop \(node) any more, run",
            words.release(permit, of: context.named))
        return Wording(
            "node \(node) is held: " + words.standing(permit),
            permit.finish != nil
                ? [release] : permit.ending == .finished ? [finish, release] : [release, finish],
            detail:
                "\(owner) may stop \(node) at any moment. So Muster does not count on it, even while its server runs, and may refuse other stops and changes"
        )
    }

    /// The disk of a clone has the same id as the original, so only its machine tells the two apart.
    private func identityConflict(_ refusal: Refusal) -> Wording {
        let cause = "node \(node): \(refusal.sentence)"
        let restart = "restart the agent of the real \(node), but not its server"
        guard let known = context.state.nodes[node],
            let rival = context.snapshot.evidence?.nodes[node]?.rival
        else {
            return Wording(
                cause,
                ["make sure that only one agent and one server run as \(node); then \(restart)"])
        }
        let isClone = rival.store == known.identity.store
        let origin =
            isClone
            ? "a second agent sends heartbeats from a copy of the disk of \(node), so the machine was cloned or restored from a snapshot"
            : "a second agent sends heartbeats from another disk, so it probably has a wrong --node"
        let search =
            isClone
            ? "find the clone of \(node) among your virtual machines or containers"
            : "find the second agent: the file muster-node in its data directory has the disk \(rival.store)"
        let place =
            known.address.isEmpty ? "" : ". The real \(node) is the machine at \(known.address)"
        return Wording(
            cause, ["\(search), and stop its agent and its server", "then \(restart)"],
            detail: origin + place)
    }

    private func held(_ hold: Claim) -> Wording {
        let release = CommandText(ending: .hold(node, hold), of: context.named)
        return Wording(
            "node \(node) is held \(SymptomWords.until(hold))",
            [
                Remedy(
                    "stop no other member meanwhile; when the work is done and \(node) runs again, run",
                    release)
            ],
            detail:
                "this is planned maintenance, and nothing has to be repaired. Muster does not remove \(node) before the hold ends; if it is still down then, its removal delay begins"
        )
    }

    private func wording(_ problem: NodeProblem) -> Wording {
        let reporters = symptom.nodes.filter { context.state.nodes[$0] != nil }
        var steps: [Remedy] = []
        if !problem.advice.isEmpty {
            let step: Remedy =
                problem.unreached.isEmpty ? "\(problem.advice)" : .guess(problem.advice)
            // Other problems of several nodes, such as an alarm, may have one step for the whole cluster.
            let isForEach = reporters.count == 1 || problem.code.meansServerFailure
            let place = "for \(reporters.count > 1 ? "each of " : "")\(reporters.spaced)"
            steps.append(isForEach && !reporters.isEmpty ? step.prefixed(by: place) : step)
        }
        let mayStart =
            problem.addressChange == nil && context.state.nodes[node]?.strays.isEmpty != false
        steps +=
            mayStart
            ? requests.map {
                $0.prefixed(by: "only if the server cannot start again with its data")
            }
            : requests
        var wording = Wording(
            reporters.isEmpty ? problem.text : "\(reporters.spaced): \(problem.text)", steps,
            detail: detail(of: problem))
        if problem.code == .certificateInvalid {
            wording.risk =
                "nobody who checks this certificate can connect. That is Muster's agent, and may also be your clients and the other servers"
        }
        if problem.code == .serverDown, symptom.nodes.allSatisfy(context.state.isJoiningWithoutVote)
        {
            wording.risk =
                "it is a learner without a vote, so no majority depends on it, but it cannot finish joining"
        }
        if !symptom.stoppedServers.isEmpty {
            wording.detail = "the other members have no contact with this server either"
            wording.risk = FindingCode.serverDown.guide.risk
        }
        return wording
    }

    private func detail(of problem: NodeProblem) -> String? {
        if problem.code == .accessRefused {
            return
                "this concerns the access of Muster's agent, so clients need not be affected. The agent's login is set in the "
                + "options of the agent on that machine, or in its hooks; restart the agent after a change"
        }
        guard !requests.isEmpty, problem.addressChange == nil,
            !context.state.groups(of: node).isEmpty
        else { return nil }
        return
            "only the server is down: the machine and Muster's agent on it still run. So Muster does not remove the node by itself"
    }

    private func wording(
        _ stray: Stray, _ acceptance: NodeCondition.ConditionForAcceptingStrayView,
        _ disk: DiskClearance
    ) -> Wording {
        let outlook =
            switch acceptance {
            case .request: ""
            case .namedByMember:
                "; \(node) is no member of the group, so Muster accepts its view only when a member names it as the leader"
            case .earlierVotersWithoutLeader:
                "; after a forced recovery, Muster accepts it as soon as the earlier voters have no leader"
            }
        let repair = disk.sentence(
            of: node,
            then:
                ", and do not start it as a new cluster again: Muster then treats it as a new node, and its agent starts it when it joins"
        )
        let stop =
            context.state.isServerDown(on: node)
            ? "its server is stopped now, but its data is still that of the separate group. That server"
            : "that server"
        return Wording(
            stray.refusal(of: node).sentence + outlook,
            requests + ["if that group is a mistake, \(repair)"],
            detail: "\(stop) was probably started as a new cluster, or was recovered by force"
                + originalOf(stray.group))
    }

    private func displacement(of voters: String, by stray: Stray) -> Wording {
        let isStopped = context.state.isServerDown(on: node)
        let stop = isStopped ? "keep its server stopped, and" : "stop its server, and only then"
        return Wording(
            "somebody has forced a recovery on \(node), which \(isStopped ? "is stopped now" : "now goes on alone"), although \(voters) are a majority of \(stray.group) and still have their disks",
            [
                "if that was a mistake, take a backup from \(node) in case clients have written there, \(stop) start the servers of \(voters)",
                "when they work again, move the data of \(node) away as `\(CommandText("status", of: context.named))` then describes, so that it can join them",
            ]
                + requests.map { $0.remarking("that gives up the writes that \(node) lacks") },
            detail:
                "while \(node) runs, it accepts writes that the others do not get. It also tells the servers of \(voters) that they were removed, which can end them "
                + "but leaves their data intact. They may have acknowledged writes that \(node) lacks, so Muster waits for your decision"
        )
    }

    private func removedMembers(in group: GroupID) -> Wording {
        let (removed, voters) = (
            symptom.nodes.spaced, (context.state.groups[group]?.voters ?? []).spaced
        )
        return Wording(
            "\(removed) were removed, but run again with their old data, as a separate group with the name \(group) under the leader \(node)",
            [
                "take a backup from \(node), in case clients have written there",
                "then stop the servers of \(removed), and keep them from starting",
            ]
                + requests.map {
                    $0.prefixed(
                        by: "only if you give up what \(voters) has accepted since their removal")
                },
            detail:
                "this happens if old members start after a forced recovery. They and \(voters) may each have writes that the other side lacks"
        )
    }

    /// The sentence that tells which of two groups with one name is the mistake; empty if that is not known.
    private func originalOf(_ group: GroupID) -> String {
        guard context.snapshot.provable(of: group)?.condition == .works,
            let leader = context.state.groups[group]?.leader, leader != node
        else { return "" }
        return
            ". The original \(group) still works under its leader \(leader), so the group of \(node) is most likely a mistake"
    }

    private func foreignData(_ refusal: Refusal, isMember: Bool, _ disk: DiskClearance) -> Wording {
        // The detail of a member has both ids.
        let isOfOtherCluster = refusal.text != context.state.engine?.cluster
        let reason =
            isMember && isOfOtherCluster
            ? "its server has the data of another cluster" : refusal.sentence
        let cause = "\(isMember ? "member" : "node") \(node) does not count: \(reason)"
        if !isMember {
            return Wording(
                cause, ["no node with the known data is up, so start one if you can"] + requests)
        }
        let alike = context.state.nodes.filter {
            $0.value.engine == context.state.nodes[node]?.engine
        }.map(\.key)
        let origin =
            alike.count > 1
            ? "These servers were probably restored from a backup, or set up anew"
            : "Its server was probably started as a new cluster, or restored from a backup alone"
        let detail =
            "the cluster id on \(alike.spaced) is \(Self.quoted(clusterID: refusal.text)), and Muster expects \(Self.quoted(clusterID: context.state.engine?.cluster ?? "")). "
            + "\(origin). "
            + "Such a server may serve clients, but Muster does not manage it"
        if !requests.isEmpty {
            return Wording(
                cause,
                requests + [
                    "only if that data is a mistake, start the servers with their earlier data directories instead"
                ],
                detail: detail + ". One `adopt` accepts all these nodes, and changes no data")
        }
        return Wording(
            cause,
            [
                "keep clients away from \(node), and take a backup from it if they have written there",
                "its server belongs to the wrong cluster: if its earlier data directory still exists, start the server with that",
                "otherwise, if no other cluster needs this server, \(disk.sentence(of: node, then: ", and leave the server stopped: Muster then treats \(node) as a member that has lost its disk, adds it again, and starts its server for that"))",
            ], detail: detail)
    }

    /// An id of 64 bits is stored as a decimal number, but the logs of servers usually have it in hexadecimal.
    private static func quoted(clusterID id: String) -> String {
        guard let number = UInt64(id), number > UInt32.max else { return "\"\(id)\"" }
        return "\(String(number, radix: 16)) (decimal \(id))"
    }

    private func emptyDisk(in group: GroupID, _ role: Role) -> Wording {
        let addition = CommandText(
            .add(node: node, role: role, groups: .all, wipe: nil), of: context.named)
        return Wording(
            "\(node) has an empty disk, and \(group) does not report on which disk its member was; "
                + "\(node) may have lost its votes, so it must be removed and added again",
            requests.isEmpty ? [] : requests + [Remedy("and then", addition)])
    }

    private var unrecordedGroups: Wording {
        let listed = ((context.state.policy?.listed ?? []) + [node]).flatMap {
            ["--listed", $0.text]
        }
        let sideEffect = context.state.policy == nil ? ", which also switches automation on" : ""
        return Wording(
            "\(node) says that it leads the group \(firstGroup), but it is no member and no member follows it, "
                + "so the group is not recorded",
            [
                Remedy(
                    "if \(node) belongs to this cluster, list it\(sideEffect):",
                    CommandText("configure", options: listed, of: context.named))
            ])
    }
}
