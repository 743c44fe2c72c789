internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState

/// The sentences for the symptoms of a group.
struct GroupWords {
    let context: SymptomWords
    let group: GroupID

    func wording(_ condition: GroupCondition) -> Wording {
        var wording = predicate(condition)
        switch condition {
        case .healthUnknown, .membersUnknown, .unlisted: break
        default: wording.cause = "group \(group) \(wording.cause)"
        }
        return wording
    }

    /// Most of these sentences lack their subject, which is the group.
    func predicate(_ condition: GroupCondition) -> Wording {
        switch condition {
        case .tooFewRunning(let running, let away):
            Wording(
                "has lost its majority and accepts no writes: "
                    + (running.isEmpty ? "none of its " : "only \(running.count) of ")
                    + "\(counted(running.count + away.count, "voter")) are running; missing: \(context.symptom.nodes.spaced)",
                waysBack(of: away) + [recovery(from: running.first)], detail: troubles)
        case .noElection(let running, let voters):
            Wording(
                "has lost its majority and accepts no writes: \(running.count) of \(counted(voters, "voter")) "
                    + "are running (\(running.spaced)), but they have no leader"
                    + (voters > 1 ? ", as in a network partition" : ""),
                [.guess("check the connections between them"), recovery(from: running.first)])
        case .mayHaveLostWrites(let recovered):
            Wording(
                "may have lost writes: \(recovered.spaced) came back without entries that were acknowledged, and "
                    + "the other voters are no majority. It has a leader, but Muster does not change it",
                [
                    Remedy(
                        "check its data, then run",
                        CommandText(.adopt(node: recovered.first), of: context.named))
                ])
        case .healthUnknown(let silent, let idle):
            Wording(
                "it is not known whether group \(group) works, because "
                    + (idle.isEmpty
                        ? "the agent of its leader is not heard"
                        : "no server reports that it leads"),
                [
                    .guess(
                        silent.isEmpty
                            ? "see what the agents of its voters report"
                            : "start the agents of \(silent.spaced) again")
                ]
                    + context.serverChecks)
        case .membersUnknown:
            Wording(
                "the members of group \(group) are not known yet",
                ["check that the agent of its leader runs and observes the group"])
        case .noKnownLeader:
            Wording("has no known leader", [.guess("check that the agents of all its voters run")])
        case .unchangeable(let refusal):
            Wording(
                "cannot be changed: \(refusal.sentence)",
                [.guess("check the servers of its voters, and the network between them")])
        case .newLeader(let refusal): Wording("cannot be changed yet: \(refusal.sentence)")
        case .disputed(let refusal):
            Wording("cannot be changed: \(refusal.sentence)", [.newElection])
        case .unhealthyVoters(let health, let withoutAgent): unhealthyVoters(health, withoutAgent)
        case .noSpareVoter(let health):
            Wording("is healthy, but one more failure \(Messages.oneMoreFailure(health))")
        case .tooFewVoters(let count, let wanted, let isTargetSize, let newVoter):
            Wording(
                "is degraded: it has \(counted(count, "voter")) and \(isTargetSize ? "had" : "should have") \(wanted)"
                    + (newVoter.map { "; Muster is adding \($0) as a voter" } ?? ""),
                newVoter == nil ? ["add a node"] : [],
                detail: count <= 2 ? "one more failure stops the group" : nil)
        case .evenSize(let count):
            Wording("has \(Proof.evenSize(count) ?? counted(count, "voter"))")
        case .dependsOnZone(let zone, let inZone, let voters):
            Wording(
                "would stop if zone \(zone) failed: it contains \(inZone.count) of the \(voters) voters (\(inZone.spaced))"
            )
        case .weakerProofs(let missing): Wording("has weaker proofs: \(missing.sentence)")
        case .unlisted(let member): unlisted(by: member)
        }
    }

    /// Why each node of the symptom does not take part; nil if no report shows that.
    private var troubles: String? {
        guard let evidence = context.snapshot.evidence else { return nil }
        let sentences = context.symptom.nodes.compactMap { node -> String? in
            switch VoterTrouble(of: node, in: group, context.state, evidence) {
            case .serverStopped: "the agent of \(node) reports that its server is stopped"
            case .outOfContact where context.state.nodes[node] == nil:
                "the leader gets no answer from \(node), and no agent has reported for it. "
                    + "If it was just added, check its address in the engine's own list of members"
            case .outOfContact: "the leader gets no answer from \(node)"
            case .behind(let entries):
                "\(node) answers its leader, but lags behind"
                    + (entries.map { " by \($0) log entries" } ?? "")
                    + ", as with a slow disk or network"
            case nil: nil
            }
        }
        return sentences.isEmpty ? nil : sentences.joined(separator: "; ")
    }

    private var checksOfLag: [Remedy] {
        guard let evidence = context.snapshot.evidence else { return [] }
        let lagging = context.symptom.nodes.filter {
            if case .behind? = VoterTrouble(of: $0, in: group, context.state, evidence) {
                true
            } else {
                false
            }
        }
        if lagging.isEmpty { return [] }
        return [
            .guess(
                "look for a slow disk, a slow network or a high load on \(lagging.spaced); a server catches up by itself once that ends"
            )
        ]
    }

    private func recovery(from source: NodeID?) -> Remedy {
        Remedy(
            "if disks are lost, recover the group\(source.map { " from \($0)" } ?? "") with the tools of the engine, then run",
            CommandText(.adopt(node: nil), of: context.named)
        ).asLastResort
    }

    private func waysBack(of voters: [GroupCondition.AbsentVoter]) -> [Remedy] {
        var (ways, stopped, reported) = ([Remedy](), [NodeID](), [NodeProblem]())
        for voter in voters {
            switch voter {
            case .stopped(let node): stopped.append(node)
            case .onOtherDisk(let node):
                ways.append(
                    "\(node) has another disk now; give it its earlier one if that still exists")
            case .reporting(let node, let problem):
                if !reported.contains(where: problem.isSame) {
                    ways.append(.guess("\(node): \(problem.sentence)"))
                }
                reported.append(problem)
            }
        }
        return ways + (stopped.isEmpty ? [] : [.guess("start \(stopped.spaced) again")])
    }

    private func unhealthyVoters(_ health: GroupHealth, _ withoutAgent: NodeID?) -> Wording {
        // An override has a price, which the dry run explains.
        let dryRun = withoutAgent.map {
            Remedy(
                "only a request removes \($0), so if its server is gone for good, see",
                CommandText("remove", $0.text, options: ["--dry-run"], of: context.named))
        }
        return Wording(
            "has \(health.healthy.count) of \(health.voters.count) voters healthy (unhealthy: \(context.symptom.nodes.spaced)); "
                + "one more failure \(Messages.oneMoreFailure(health))",
            context.serverChecks + checksOfLag + context.requests + [dryRun].compactMap(\.self),
            detail: troubles)
    }

    private func unlisted(by member: NodeIdentity) -> Wording {
        let options = [
            "--group", group.text, "--node", member.node.text, "--store", "\(member.store)",
            "--start", "\(member.start)",
        ]
        let deletion = Remedy(
            "if it does not exist, run this with the log and the credential of \(member.node):",
            CommandText("publish group-deleted", options: options, of: context.state.id))
        return Wording("no member has the group \(group) any more", [deletion])
    }
}
