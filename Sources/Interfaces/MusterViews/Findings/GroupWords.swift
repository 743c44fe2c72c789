internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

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
        case .tooFewRunning(let running, let away, let hasFailedMajority):
            Wording(
                "has lost its majority and accepts no writes: "
                    + (running.isEmpty ? "none of its " : "only \(running.count) of ")
                    + "\(counted(running.count + away.count, "voter")) are running; missing: \(context.symptom.nodes.spaced)",
                waysBack(of: away) + [
                    hasFailedMajority ? recovery(among: running) : guideOnRecovery
                ], detail: troubles)
        case .silentMajority(let running, let away):
            Wording(
                "may have lost its majority: the voters that report (\(running.spaced)) have no working leader; "
                    + "missing: \(context.symptom.nodes.spaced)",
                waysBack(of: away) + [
                    .guess("if the missing servers run, check their agents and the network"),
                    guideOnRecovery,
                ])
        case .noElection(let running, let voters):
            Wording(
                "has lost its majority and accepts no writes: \(running.count < voters ? "at least " : "")\(running.count) of \(counted(voters, "voter")) "
                    + "are running (\(running.spaced)), but they have no leader"
                    + (voters > 1 ? ", as in a network partition" : ""),
                [.guess("check the connections between them"), guideOnRecovery])
        case .mayHaveLostWrites(let recovered):
            Wording(
                "may have lost writes: \(recovered.spaced) came back without entries that were acknowledged, and "
                    + "the other voters are no majority. It has a leader, but Muster does not change it",
                [
                    Remedy(
                        "check its data, then run",
                        CommandText(.adopt(node: recovered.first), of: context.named))
                ])
        case .healthUnknown(let missingView, let silent): unknownHealth(missingView, silent)
        case .worksWithUncountedVoters:
            Wording(
                "works, but Muster cannot change it, because it does not count on \(context.symptom.nodes.spaced)"
            )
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
        case .repeatedElections(let series):
            Wording(
                "keeps electing leaders: \(series.count) elections in a row, the last one at \(Messages.moment(series.last))",
                [
                    "look for a slow disk, a high load or lost packets on \((context.state.groups[group]?.voters ?? []).spaced); "
                        + "the output of the servers shows which of them calls the elections",
                    "if the disks or the network are always that slow, raise the engine's election timeout on all voters. "
                        + "If one voter keeps disturbing the others, switch on pre-voting, such as etcd's --pre-vote",
                ].map(Remedy.guess))
        case .disputed(let refusal):
            Wording("cannot be changed: \(refusal.sentence)", [.newElection])
        case .unhealthyVoters(let health, let withoutAgent, let mustNotStop):
            unhealthyVoters(health, withoutAgent, mustNotStop)
        case .noSpareVoter(let health):
            Wording(
                "is healthy, but one more failure \(nextFailure(health))",
                ["if it has to survive a failure, give it three voters"])
        case .tooFewVoters(let count, let wanted, let isTargetSize, let newVoter, let obstacle):
            Wording(
                "is degraded: it has \(counted(count, "voter")) and \(isTargetSize ? "had" : "should have") \(wanted)"
                    + (newVoter.map { "; Muster is adding \($0) as a voter" } ?? ""),
                newVoter == nil ? waysToMoreVoters(despite: obstacle) : [])
        case .evenSize(let count):
            Wording(
                "has \(Proof.evenSize(count) ?? counted(count, "voter"))",
                ["if that size is not temporary, add or remove one voter"])
        case .dependsOnZone(let zone, let inZone, let voters):
            Wording(
                "would stop if zone \(zone) failed: it contains \(inZone.count) of the \(voters) voters (\(inZone.spaced))",
                ["if it has to survive that, spread its voters over at least three zones"])
        case .weakerProofs(let missing): Wording("has weaker proofs: \(missing.sentence)")
        case .unlisted(let member): unlisted(by: member)
        }
    }

    private func unknownHealth(_ missingView: GroupCondition.MissingView, _ silent: [NodeID])
        -> Wording
    {
        let unknown = "it is not known whether group \(group) works"
        let cause =
            switch missingView {
            case .leaderWithoutAgent(let leader):
                "Muster cannot check or change group \(group), because only the agent of its leader \(leader) can report its members"
            case .oldContacts(let leader):
                "\(unknown), because the agent of its leader \(leader) shows no recent contact with a majority, as on a slow machine"
            case .silentAgents: "\(unknown), because the agent of its leader is not heard"
            case .unobservedLeader: "\(unknown), because its leader does not let the agent in"
            case .noLeader: "\(unknown), because no server reports that it leads"
            }
        let look = Remedy.guess(
            "an election may be under way; if this stays, see what the agents of its voters report in "
                + "`\(CommandText("nodes", of: context.named))`")
        let step = silent.isEmpty ? look : .guess("start the agents of \(silent.spaced) again")
        return Wording(cause, [step] + context.serverChecks)
    }

    private func waysToMoreVoters(despite obstacle: Wait?) -> [Remedy] {
        let addition = context.requests.isEmpty ? ["add a node"] : context.requests
        guard let obstacle else { return addition }
        let reason = WaitWords(context.state, at: context.snapshot.now, named: context.named)
            .sentence(obstacle, in: group)
        if case .mode = obstacle.reason {
            let list = CommandText("placement", of: context.named)
            return [
                "Muster adds no replica by itself, because \(reason). That request works in every mode, and `\(list)` lists the groups that it would change"
            ]
        }
        return obstacle.lacksNode
            ? addition.map { $0.prefixed(by: "if this stays so (\(reason))") }
            : ["Muster does not add a replica now, because \(reason)"]
    }

    /// The voters that a group needs are named only if all groups of the symptom have the same ones.
    private func nextFailure(_ health: GroupHealth) -> String {
        health.toleratedFailures == 0 && !context.areGroupsAlike
            ? "stops the group" : Messages.oneMoreFailure(health)
    }

    /// Why each node of the symptom does not take part; nil if no report shows that.
    private var troubles: String? {
        guard let evidence = context.snapshot.evidence else { return nil }
        let leader =
            context.symptom.code == .majorityLost ? "the last leader got" : "the leader gets"
        let sentences = context.symptom.nodes.compactMap { node -> String? in
            switch VoterTrouble(of: node, in: group, context.state, evidence) {
            case .serverStopped: "the agent of \(node) reports that its server is stopped"
            case .outOfContact where context.state.nodes[node] == nil:
                "\(leader) no answer from \(node), and no agent has reported for it. "
                    + "If it was just added, check its address in the engine's own list of members"
            case .outOfContact: "\(leader) no answer from \(node)"
            case .behind(let entries):
                "\(node) answers its leader, but lags behind"
                    + (entries.map { " by \($0) log entries" } ?? "")
                    + ", as with a slow disk or network"
            case .campaigning:
                "\(node) has missed its leader and called an election, as happens on a slow network. Each election can interrupt writes"
            case nil: nil
            }
        }
        return sentences.isEmpty ? nil : sentences.joined(separator: "; ")
    }

    /// An agent needs some seconds to tell a broken link from a stopped server.
    private var checksOfLinks: [Remedy] {
        guard let evidence = context.snapshot.evidence,
            let leader = context.state.groups[group]?.leader
        else { return [] }
        return context.symptom.nodes.compactMap { node in
            guard case .outOfContact? = VoterTrouble(of: node, in: group, context.state, evidence)
            else { return nil }
            return .guess("if it runs, check the network between \(node) and the leader \(leader)")
        }
    }

    private var checksOfLag: [Remedy] {
        guard let evidence = context.snapshot.evidence else { return [] }
        let lagging = context.symptom.nodes.filter {
            switch VoterTrouble(of: $0, in: group, context.state, evidence) {
            case .behind, .campaigning: true
            case .serverStopped, .outOfContact, nil: false
            }
        }
        if lagging.isEmpty { return [] }
        return [
            .guess(
                "look for a slow disk, a slow network or a high load on \(lagging.spaced); a server catches up by itself once that ends"
            )
        ]
    }

    /// Voters that Muster does not hear may still accept writes, so it names no command that overrides them.
    private var guideOnRecovery: Remedy {
        Remedy(stringLiteral: "if a majority is gone for good, follow the guide \(recoveryPage)")
            .asLastResort
    }

    private var recoveryPage: String {
        group.text == "etcd"
            ? "docs/raft/engines/etcd-reference.md#recover-from-a-lost-majority"
            : "docs/raft/guides/operate.md#a-lost-majority"
    }

    /// Of several running voters, Muster names none: without a leader it cannot tell which has the newest data.
    private func recovery(among running: [NodeID]) -> Remedy {
        let example = group.text == "etcd" ? " (--force-new-cluster)" : ""
        let restore = running.isEmpty ? ", or restore a backup if no member has data" : ""
        let step =
            switch running.count {
            case 0: "force the member with the newest data"
            case 1: "force \(running[0].text)"
            default: "find the member with the newest data, stop the others, force that member"
            }
        return Remedy(
            "if disks are lost, read \(recoveryPage), take a backup, \(step) to go on alone with the tools of the engine"
                + "\(example)\(restore), and then let Muster accept the recovered group with",
            CommandText(.adopt(node: nil), of: context.named)
        ).asLastResort
    }

    private func waysBack(of voters: [GroupCondition.AbsentVoter]) -> [Remedy] {
        var (ways, stopped, reported) = ([Remedy](), [NodeID](), [NodeProblem]())
        for voter in voters {
            switch voter {
            case .stopped(let node) where context.state.nodes[node] == nil:
                ways.append(.guess("if \(node) has a server, start it"))
            case .stopped(let node): stopped.append(node)
            case .onOtherDisk(let node):
                ways.append(
                    .guess(
                        "\(node) has another disk now; give it its earlier one if that still exists"
                    ))
            case .reporting(let node, let problem):
                if !reported.contains(where: problem.isSame) {
                    ways.append(.guess("\(node): \(problem.sentence)"))
                }
                reported.append(problem)
            }
        }
        return ways + (stopped.isEmpty ? [] : [.guess("start \(stopped.spaced) again")])
    }

    private func unhealthyVoters(
        _ health: GroupHealth, _ withoutAgent: NodeID?, _ mustNotStop: [NodeID]
    ) -> Wording {
        let warnings = mustNotStop.map { node -> Remedy in
            let permits = context.state.nodes[node]?.permits?.all ?? []
            let owners = Set(permits.map(\.claim.principal.text)).sorted()
            return
                "tell \(Messages.brief(owners)) not to use the permit to stop \(node) now, because \(group) would lose its majority"
        }
        let starts = context.symptom.stoppedServers.map {
            Remedy.guess("read the last output of the stopped server of \($0), and start it")
        }
        let isEachStopped = context.symptom.stoppedServers == context.symptom.nodes
        // An override has a price, which the dry run explains.
        let dryRun = withoutAgent.map {
            Remedy(
                "only a request removes \($0), so if its server is gone for good, see",
                CommandText("remove", $0.text, options: ["--dry-run"], of: context.named))
        }
        let consequence =
            health.toleratedFailures < 0 && context.symptom.severity != .loss
            ? "its leader reaches a majority, but too few voters keep up, so writes may be slow or time out"
            : "one more failure \(nextFailure(health))"
        return Wording(
            "has \(health.healthy.count) of \(health.voters.count) voters healthy (unhealthy: \(context.symptom.nodes.spaced)); "
                + consequence,
            warnings.map(\.asUrgent) + (isEachStopped ? starts : context.serverChecks) + checksOfLag
                + checksOfLinks
                + context.requests + [dryRun].compactMap(\.self),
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
