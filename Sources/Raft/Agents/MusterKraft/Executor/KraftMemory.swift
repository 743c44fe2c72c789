internal import MusterAgent
internal import MusterModel

/// What an agent remembers of the controllers between two observations.
struct KraftMemory: Sendable {
    private var age = ConfigurationAge<[KraftSeat]>()
    private var epoch: Int32 = -1
    private var voters: [KraftSeat] = []
    /// The end of the leader's log when these voters were first seen.
    private var end: Int64 = 0
    /// What commands have done to the controllers on these directories, until the members view shows
    /// it.
    private var changed: [StoreID: Change] = [:]
    /// The view in which the members or `pending` last changed. The manager has stored its version.
    private var reported: LeaderView?

    /// A change of the learners, which Kafka does not know.
    enum Change: Hashable, Sendable {
        case added(StoreID)
        case removed
    }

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
    mutating func note(_ change: Change, of seat: KraftSeat) { changed[seat.directory] = change }

    /// Whether the newest voters may not be committed yet. Kafka does not say it, and its leader
    /// lists them as soon as they are written.
    func isPending(_ quorum: KraftQuorum) -> Bool { quorum.commit < end }

    func isInForce(_ version: ConfigurationVersion) -> Bool { age.isInForce(version, voters) }

    /// The voters, and the observers that Muster has added as learners. Other observers are brokers,
    /// or are no members any more and still run. Kafka makes no difference between them.
    func members(_ quorum: KraftQuorum, among roster: KraftRoster) -> [Member] {
        let voters = quorum.voters.map(\.seat).map {
            Member(node: $0.node, store: roster.store(of: $0), role: .voter)
        }
        let learners = quorum.observers.map(\.seat).compactMap { seat -> Member? in
            if voters.contains(where: { $0.node == seat.node }) { return nil }
            let store: StoreID? =
                switch changed[seat.directory] {
                case .added(let store): store
                case .removed: nil
                case nil: roster.isLearner(seat) ? roster.store(of: seat) : nil
                }
            return store.map { Member(node: seat.node, store: $0, role: .learner) }
        }
        return (voters + learners).sorted { $0.node < $1.node }
    }

    /// The leader's view of the group.
    ///
    /// - Parameter unreachable: the numbers of the voters that it cannot call.
    func view(
        _ quorum: KraftQuorum, among roster: KraftRoster, unreachable: Set<Int32>
    ) -> LeaderView {
        quorum.view(of: members(quorum, among: roster), unreachable, isPending: isPending(quorum))
    }

    /// The view for the manager, which accepts only one list of members for each version.
    ///
    /// A learner is not in Kafka's log, and a voter is listed before its entry is committed. So the
    /// members can change within a version. Until the next one, the earlier members are reported with
    /// a pending change.
    mutating func report(
        _ quorum: KraftQuorum, among roster: KraftRoster, unreachable: Set<Int32>
    ) -> LeaderView {
        let view = view(quorum, among: roster, unreachable: unreachable)
        if let reported {
            let (earlier, present) = (reported.members.map(\.member), view.members.map(\.member))
            // A store that becomes known is no change.
            let agrees = earlier.elementsEqual(present) {
                $0 == $1 || $0.store == nil && $0.node == $1.node && $0.role == $1.role
            }
            if !agrees && reported.version == view.version {
                return quorum.view(of: earlier, unreachable, isPending: true)
            }
            if earlier == present && reported.pending == view.pending { return view }
        }
        reported = view
        return view
    }
}

extension KraftQuorum {
    fileprivate func view(
        of members: [Member], _ unreachable: Set<Int32>, isPending: Bool
    ) -> LeaderView {
        let replicas = voters + observers
        let seen = members.map { member in
            let replica = replicas.first {
                $0.seat.node == member.node && member.store.map($0.seat.carries) ?? true
            }
            return MemberView(
                member: member,
                match: replica.flatMap { $0.end < 0 ? nil : LogIndex(UInt64($0.end)) },
                contactAge: replica.flatMap { unreachable.contains($0.seat.id) ? nil : age(of: $0) }
            )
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
