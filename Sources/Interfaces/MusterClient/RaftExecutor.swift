internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// Connects the agent's loop with a `RaftStore`.
struct RaftExecutor: Executor {
    let store: any RaftStore
    let own: OwnRecord

    var isOnlyWitnessOfData: Bool { true }

    func observe() async throws(ExecutorProblem) -> NodeObservation {
        try await ServiceCall.observation {
            var seen = try NodeObservation(await store.observe(), Capabilities(store.capabilities))
            if try await store.hasData { seen.blank = false }
            seen.engine = try await store.clusterID.flatMap {
                seen.blank ? nil : EngineIdentity(cluster: $0, recoveryEpoch: 0)
            }
            for index in seen.groups.indices { seen.groups[index].view?.noteMissingProgress() }
            return seen
        }
    }

    func carryOutHere(_ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void) async
        -> CommandOutcome
    {
        let source = CopySource(work, progress)
        return await ServiceCall.outcome(within: source == nil ? ServiceCall.timeMax : nil) {
            if case .startMember(_, let term, let leader) = work.command.action {
                let peers = Dictionary(
                    uniqueKeysWithValues: work.members.map { ($0.key.text, $0.value) })
                try await store.start(
                    GroupStart(
                        group: work.command.group?.text ?? "", member: GroupMember(work),
                        peers: peers, term: term?.value ?? 0, votedFor: leader?.text))
                return nil
            }
            try await refuseIfMember(work)
            if let source {
                try await store.copy(from: source)
                return try await store.observe().first { $0.group == source.group }?.applied.map {
                    LogIndex($0)
                }
            }
            try await store.stop()
            if work.command.action == .prepareNode {
                try await store.erase(keepingCopy: work.keepsOldData && !work.command.wipes)
            }
            return nil
        }
    }

    func prepare(_ work: Work) async -> Preparation {
        guard let group = work.command.group, let change = MemberChange(work) else {
            return .over(.failed(.unsupported, retryable: false, "the command changes no group"))
        }
        do {
            let report = try await observe().groups.first { $0.group == group }
            return .seen(report, isInForce: nil) {
                await ServiceCall.outcome {
                    try await store.change(group.text, change)
                    return nil
                }
            }
        } catch {
            return .over(.failed(.failed, error.description))
        }
    }

    /// The disk may have joined since the command was issued. Only a learner may get another copy.
    private func refuseIfMember(_ work: Work) async throws {
        let seat = try await own.record(since: work).groups.first { entry in
            guard entry.store == nil, let role = entry.role else { return false }
            return work.command.group.map { $0 == entry.group && role == .voter } ?? true
        }
        if let seat { throw CommandRefusal("the node is a member of \(seat.group)") }
    }
}

extension CopySource {
    /// Nil if the command is no copy.
    fileprivate init?(_ work: Work, _ progress: @escaping @Sendable (CopyProgress) -> Void) {
        guard case .syncGroup(let source, _) = work.command.action, let group = work.command.group
        else { return nil }
        self.init(
            node: source.text, address: work.members[source] ?? work.command.address,
            group: group.text
        ) {
            progress(CopyProgress(group: group, bytes: $0, bytesTotal: $1))
        }
    }
}

extension GroupMember {
    fileprivate init(_ work: Work) {
        self.init(
            node: work.command.node.text, store: "\(work.command.store)",
            address: work.address ?? "")
    }
}

extension MemberChange {
    fileprivate init?(_ work: Work) {
        switch work.command.action {
        case .addMember(let role): self = .add(GroupMember(work), asVoter: role == .voter)
        case .promoteMember: self = .promote(GroupMember(work))
        case .demoteMember: self = .demote(GroupMember(work))
        case .removeMember: self = .remove(GroupMember(work))
        case .transferLeadership(let node): self = .transferLeadership(to: node.text)
        case .prepareNode, .syncGroup, .startMember, .stopMember, .observeGroup, .updateAddress:
            return nil
        }
    }
}

extension Capabilities {
    fileprivate init(_ raft: RaftCapabilities) {
        self.init(seed: raft.copiesData ? .external : .raft, learnersMax: raft.learnersMax)
        (transfer, removesLeader, demote) = (
            raft.transfersLeadership, raft.removesLeader, raft.demotes
        )
    }
}

extension LeaderView {
    /// A value that no member has is one that the library cannot tell.
    fileprivate mutating func noteMissingProgress() {
        missing[.match] = members.allSatisfy { $0.match == nil }
        missing[.contactAge] = members.allSatisfy { $0.contactAge == nil }
    }
}
