internal import MusterCommandLine
internal import MusterCore
internal import MusterModel
internal import MusterState

// Nodes that have started with another disk than their member has.

extension ProblemSearch {
    /// A late announcement can give the name of a node back to a disk that is gone.
    mutating func checkOtherDisk(_ id: NodeID, _ node: NodeState) {
        guard node.liveness == .down, node.conflict == nil, let known = evidence.nodes[id] else {
            return
        }
        let signs = [(known.identity.store, known.heard), known.rival.map { ($0.store, $0.heard) }]
        let since = snapshot.now - state.lease
        for case let (store, heard)? in signs
        where store != node.identity.store && heard.appended >= since {
            add(
                "an agent runs as \(id.text) on disk \(store), but the cluster knows \(id.text) on a "
                    + "disk that is down; restart that agent if it is the right one, or stop it")
            return ask(for: [.startAgent(id)])
        }
    }

    /// A member has no data, and Muster cannot tell that by the id of its disk.
    mutating func checkEmptyDisk(_ id: NodeID, _ node: NodeState) {
        let advice = advice(on: .disk(id))
        guard let group = state.groupWithUnknownMemberDisk(of: id) else {
            if advice.isEmpty { return }
            if state.awaitsReplacementByRequest(id) {
                return add(
                    "member \(id.text) has started with an empty disk, and the policy replaces no node"
                        + Messages.help(advice, in: cluster))
            }
            return add(
                "voter \(id.text) has started on its own disk, but without its data"
                    + Messages.help(advice, in: cluster))
        }
        let back = CommandText(
            .add(node: id, role: node.role, groups: .all, wipe: nil), of: cluster)
        add(
            "\(id.text) has an empty disk, and \(group.text) does not report on which disk its member "
                + "was; \(id.text) may have lost its votes, so it must be removed and added again"
                + Messages.help(advice, in: cluster)
                + (advice.isEmpty ? "" : ", and then `\(back)`"))
    }

    /// Nodes report, but no group is recorded. A mistake of their publisher may be the reason.
    mutating func checkUnrecordedGroups() {
        guard state.groups.isEmpty else { return }
        let reporters = Set(evidence.groups.values.flatMap(\.members.keys)).sorted()
        for node in reporters.prefix(16) {
            let mistakes = PublisherMistake.all(of: node, in: snapshot)
            guard let first = mistakes.first(where: { $0.message == "groupObserved" }) else {
                continue
            }
            let command = CommandText("node", node.text, of: cluster)
            return add(
                "no group is known, and a report of \(node.text) is wrong: \(first.mistake); see `\(command)`",
                .notice)
        }
    }

    /// Rule 1.7: a node that is back after its disk was given up may need a request.
    mutating func checkReturn(of id: NodeID) {
        let advice = advice(on: .node(id))
        guard !advice.isEmpty, state.needsRequestToRejoin(id),
            let refusal = state.refusalStillInEffect(of: id)
        else { return }
        add(
            "\(id.text) is up, but is no member: \(Messages.sentence(refusal))"
                + Messages.help(advice, in: cluster), .notice)
    }
}
