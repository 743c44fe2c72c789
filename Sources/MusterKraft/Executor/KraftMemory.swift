internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// What an agent remembers of the controllers between two observations.
struct KraftMemory: Sendable {
    private var age = ConfigurationAge<[KraftSeat]>()
    private var epoch: Int32 = -1
    private var voters: [KraftSeat] = []
    /// The end of the leader's log when these voters were first seen.
    private var end: Int64 = 0
    /// Whether the controllers on these disks are learners, until the members view shows it.
    private var changed: [StoreID: Bool] = [:]
    /// The view in which the members or `pending` last changed. The manager has stored its version.
    private var reported: LeaderView?

    /// Notes the voters of the leader's newest view.
    mutating func note(_ quorum: KraftQuorum) {
        let seats = quorum.voters.map(\.seat).sorted { $0.id < $1.id }
        if seats != voters || quorum.epoch != epoch {
            for seat in seats { changed[seat.directory] = nil }
            (voters, epoch) = (seats, quorum.epoch)
            end = quorum.voters.first { $0.seat.id == quorum.leader }?.end ?? .max
        }
        if quorum.isConfirmed, !isPending(quorum) { age.note(voters, at: quorum.version) }
    }

    /// Notes that a command has made a controller a learner, or has removed the learner.
    mutating func change(_ seat: KraftSeat, isLearner: Bool) {
        changed[seat.directory] = isLearner
    }

    /// Whether the newest voters may not be committed yet. Kafka does not say it, and its leader
    /// lists them as soon as they are written.
    func isPending(_ quorum: KraftQuorum) -> Bool { quorum.commit < end }

    func isInForce(_ version: ConfigurationVersion) -> Bool { age.isInForce(version, voters) }

    /// The observers that are learners: those that Muster has added. Others are brokers, or are no
    /// members any more and still run. Kafka makes no difference between them.
    func learners(
        _ quorum: KraftQuorum, among roster: SortedMap<NodeID, MemberRecord>
    ) -> [KraftQuorum.Replica] {
        quorum.observers.filter { replica in
            let seat = replica.seat
            if quorum.voters.contains(where: { $0.seat.id == seat.id }) { return false }
            if let changed = changed[seat.directory] { return changed }
            guard let record = roster[seat.node], record.store == seat.directory else {
                return false
            }
            return record.groups.contains {
                $0.group == KraftOptions.group && $0.role == .learner
            }
        }
    }

    /// The leader's view of the group.
    func view(
        _ quorum: KraftQuorum, among roster: SortedMap<NodeID, MemberRecord>
    ) -> LeaderView {
        func member(_ replica: KraftQuorum.Replica, _ role: MemberRole) -> Member {
            Member(node: replica.seat.node, store: replica.seat.directory, role: role)
        }
        let members =
            quorum.voters.map { member($0, .voter) }
            + learners(quorum, among: roster).map { member($0, .learner) }
        return quorum.view(of: members, isPending: isPending(quorum))
    }

    /// The view for the manager, which accepts only one list of members for each version.
    ///
    /// A learner is not in Kafka's log, and a voter is listed before its entry is committed. So the
    /// members can change within a version. Until the next one, the earlier members are reported with
    /// a pending change.
    mutating func report(
        _ quorum: KraftQuorum, among roster: SortedMap<NodeID, MemberRecord>
    ) -> LeaderView {
        let view = view(quorum, among: roster)
        if let reported {
            let earlier = reported.members.map(\.member)
            let isSame = earlier == view.members.map(\.member)
            if !isSame && reported.version == view.version {
                return quorum.view(of: earlier, isPending: true)
            }
            if isSame && reported.pending == view.pending { return view }
        }
        reported = view
        return view
    }
}

extension KraftQuorum {
    fileprivate func view(of members: [Member], isPending: Bool) -> LeaderView {
        let replicas = voters + observers
        let seen = members.sorted { $0.node < $1.node }.map { member in
            let replica = replicas.first {
                $0.seat.node == member.node && $0.seat.directory == member.store
            }
            return MemberView(
                member: member,
                match: replica.flatMap { $0.end < 0 ? nil : LogIndex(UInt64($0.end)) },
                contactAge: replica.flatMap(age))
        }
        return LeaderView(
            confirmed: isConfirmed, changePermitted: isConfirmed && !isPending && commit >= 0,
            pending: isPending, version: version, commit: version.index, firstIndex: nil,
            members: seen)
    }

    /// Kafka has no version of the voters, so the end of the committed log orders the views.
    fileprivate var version: ConfigurationVersion {
        ConfigurationVersion(
            term: Term(UInt64(max(0, epoch))), index: LogIndex(UInt64(max(0, commit))))
    }
}
