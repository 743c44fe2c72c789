import MusterModel
import MusterState
import MusterTesting

extension ScriptWorld {
    /// Creates a possible world of a cluster after its newest decision. A new manager has just read
    /// the journal and the heartbeats.
    ///
    /// Silent nodes stay silent. Commands that succeeded had their effect. Other commands in
    /// progress are still to be carried out.
    init(continuing state: ClusterState) {
        self.state = state
        now = state.at
        start = state.at
        offset = state.next.values.map(\.value).max() ?? 0
        for (node, known) in state.nodes where known.liveness != .unknown {
            nodes[node] = NodeUp(
                identity: known.identity, boot: known.boot, role: known.role, blank: known.blank,
                engine: known.engine, address: known.address, zone: known.zone,
                groupsVersion: known.groupsVersion, groups: known.groups)
            if known.liveness != .up || known.stopAnnounced { silent.insert(node) }
            if let group = known.groups.first { capabilities = group.capabilities }
        }
        let newest = state.nodes.values.flatMap { known in
            known.notes.map(\.match.index.value) + known.groups.compactMap { $0.applied?.value }
        }
        for (name, known) in state.groups {
            guard let configuration = known.configuration else { continue }
            found(name, known, configuration, commit: newest.max() ?? 0)
        }
        for change in state.allChangeViews {
            let steps = change.steps.map { $0.value } + (change.nodeLevelStep.map { [$0] } ?? [])
            for step in steps {
                guard let outstanding = step.outstanding else { continue }
                if outstanding.succeeded != nil {
                    apply(outstanding.command)
                } else {
                    pending.append((outstanding.id, outstanding.command))
                }
            }
        }
        beat()
        observe()
    }

    /// Creates the group as its leader sees it. The servers of members run, and the servers of
    /// newcomers run if they were started.
    private mutating func found(
        _ name: GroupID, _ known: GroupState, _ configuration: GroupState.Configuration,
        commit: UInt64
    ) {
        var seats = SortedMap<NodeID, ScriptedGroup.Seat>()
        for member in configuration.members {
            guard let store = member.store ?? nodes[member.node]?.identity.store else { continue }
            seats[member.node] = ScriptedGroup.Seat(
                store: store, role: member.role, match: commit, contact: now)
        }
        let voters = seats.filter { $0.value.role == .voter }.map(\.key)
        let living = voters.first { !silent.contains($0) }
        let leader = known.leader.flatMap { voters.contains($0) ? $0 : nil }
        guard let first = leader ?? living ?? voters.first else { return }
        var group = ScriptedGroup(members: seats, leader: first)
        group.term = max(known.term.value, configuration.version.term.value)
        group.versionIndex = configuration.version.index.value
        group.commit = max(commit, group.versionIndex, group.commit)
        groups[name] = group
        let changes = state.allChangeViews
        for node in nodes.keys {
            let step = changes.first { $0.joiningNode.node == node && $0.steps[name] != nil }?
                .steps[
                    name]?.name
            let isStarted = [.learner, .catchUp, .promote].contains(step)
            if step != .start && seats[node] != nil || isStarted {
                running.update(node, default: []) { $0.append(name) }
            }
        }
    }
}
