internal import MusterAllocator
internal import MusterCommandLine
internal import MusterCore
package import MusterJournal
package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// A member of a group with the reason why it is there, or a wanted seat with what it waits for.
package struct SeatView: ResultObject {
    /// How a member came in, or got its role.
    package enum Origin: String, CaseIterable, ResultConvertible {
        /// It is in the first report of the group.
        case observed
        /// Placement has moved it there.
        case move
        /// A person has asked for it.
        case request
        /// Another rule has added it.
        case rule
        /// Somebody has used the engine's own tools.
        case hand
        /// The decision is older than those that were read.
        case unknown
    }

    package let node: NodeID
    /// Nil for a wanted seat.
    package var role: MemberRole?
    /// Nil for a member.
    package var want: Seat.Want?
    package var origin: Origin
    package var principal: Principal?
    package var since: Timestamp?
    package var sequence: SequenceNumber?
    package var sentence = ""

    package var isExplained: Bool { origin != .unknown }

    /// The members of a group, and then its wanted seats.
    ///
    /// - Parameters:
    ///   - entries: the decisions about the group, oldest first.
    ///   - isWhole: whether they begin with the first one.
    ///   - evidence: nil: there is none, so wanted seats show their last recorded obstacle.
    package static func all(
        of group: GroupID, _ state: ClusterState, _ entries: [HistoryEntry], isWhole: Bool,
        _ evidence: Evidence? = nil, at now: Timestamp
    ) -> [SeatView] {
        var history = SeatHistory(group: group, isWhole: isWhole, isPlaced: state.isPlaced)
        for entry in entries { history.read(entry) }
        let members = (state.groups[group]?.configuration?.members ?? []).map(history.seat)
        let open = state.seats.of(group).filter(state.isInProgress)
        if open.isEmpty { return members }
        let verdicts = ClusterSnapshot(state, evidence, now: now).verdicts
        let words = WaitWords(state, at: now, named: nil)
        return members
            + open.map { seat in
                let wait = verdicts.wait(of: seat).flatMap {
                    evidence == nil && $0.refusal != nil ? nil : $0
                }
                let obstacle =
                    wait.map { words.sentence($0, in: group) }
                    ?? seat.step.blocked.map(Messages.sentence)
                return wanted(seat, in: group, state, obstacle)
            }
    }

    private static func wanted(
        _ seat: Seat, in group: GroupID, _ state: ClusterState, _ obstacle: String?
    ) -> SeatView {
        let change = state.owningChange(of: seat)
        let move = seat.owner == .move(group) ? state.groups[group]?.move : nil
        let by = change.principal.map { ", requested by \($0.text)" } ?? ""
        let ofNode = "as part of \(Messages.name(change.kind, of: change.node))\(by)"
        let why = move.map(because) ?? (seat.owner == nil ? "because its change ended" : ofNode)
        let progress =
            "the step is \(Messages.progress(seat.step.name))"
            + (obstacle.map { "; it waits: \($0)" } ?? "")
        return SeatView(
            node: seat.node, want: seat.want, origin: Origin(move, change.principal),
            principal: change.principal, since: change.began,
            sentence:
                "\(Messages.wish(seat)) \(group.text) since \(Messages.moment(change.began)), "
                + "\(why); \(progress)")
    }

    fileprivate static func because(_ move: Move) -> String {
        let by = move.why == .request ? nil : move.change.principal
        return "because \(Messages.reason(move))" + (by.map { ", started by \($0.text)" } ?? "")
    }

    package static let form = ResultForm<SeatView>([
        .init("node", "the node's name") { $0.node },
        .init("role", "its role in the group, for a member") { $0.role },
        .init("want", "what is wanted of it, if that is not reality yet") { $0.want },
        .init("origin", "what brought the member in, or wants it") { $0.origin },
        .init("by", "the person who asked for it") { $0.principal },
        .init("since", "when the member got its role, or the change began") { $0.since },
        .init("seq", "the decision that observed the member's role") { $0.sequence },
        .init("sentence", "the explanation") { $0.sentence },
    ])
}

extension Seat.Want: ResultConvertible {}

extension SeatView.Origin {
    fileprivate init(_ move: Move?, _ principal: Principal?) {
        if let move {
            self = move.why == .request ? .request : .move
        } else {
            self = principal == nil ? .rule : .request
        }
    }
}

/// Finds in the decisions about a group how each member got its present role.
private struct SeatHistory {
    let group: GroupID
    let isWhole: Bool
    let isPlaced: Bool
    /// Whether the start or end of a move was read. Until then an older one may be in progress.
    private var hasSeenMove = false
    /// The newest members; nil before the first report.
    private var members: [Member]?
    private var seats: [NodeID: SeatView] = [:]
    private var move: Move?
    /// The newest decision with a command for each node.
    private var commanded: [NodeID: Decision] = [:]

    init(group: GroupID, isWhole: Bool, isPlaced: Bool) {
        self.isPlaced = isPlaced
        self.group = group
        self.isWhole = isWhole
    }

    func seat(of member: Member) -> SeatView {
        if let seat = seats[member.node], seat.role == member.role { return seat }
        return SeatView(
            node: member.node, role: member.role, origin: .unknown,
            sentence: "\(member.node.text) has been a \(member.role.rawValue) for longer than "
                + "these decisions show; --all reads the older ones")
    }

    mutating func read(_ entry: HistoryEntry) {
        for event in entry.decision.events {
            switch event {
            case .move(.started(group, let started, _)): (move, hasSeenMove) = (started, true)
            case .move(.ended(group, _)): (move, hasSeenMove) = (nil, true)
            case .group(.deleted(group)), .group(.recreated(group)):
                (members, seats, move) = (nil, [:], nil)
            case .command(.issued(let command, _)) where command.group == group:
                commanded[command.node] = entry.decision
            case .group(.configurationObserved(group, _, let new, _)):
                for member in new where !isKnown(member) {
                    seats[member.node] = explain(member, entry)
                }
                members = new
            default: continue
            }
        }
    }

    private func isKnown(_ member: Member) -> Bool {
        members?.contains { old in
            old.node == member.node && old.role == member.role && member.store.map(old.isOn) ?? true
        } ?? false
    }

    /// Nil if the member may be older than the decisions.
    private func explain(_ member: Member, _ entry: HistoryEntry) -> SeatView? {
        let node = member.node
        var seat = SeatView(
            node: node, role: member.role, origin: .observed, since: entry.decision.at,
            sequence: entry.sequence)
        let isByHand = entry.decision.events.contains { event in
            guard case .group(.driftDetected(group, let appeared, _, let changed)) = event else {
                return false
            }
            return (appeared + changed).contains(node)
        }
        let why: String
        if isByHand {
            (seat.origin, why) = (.hand, "somebody changed the group by hand, not through Muster")
        } else if members == nil {
            guard isWhole else { return nil }
            why = "it was one when the group was first observed"
        } else if let move, move.newNode == node {
            seat.principal = move.change.principal
            seat.origin = .init(move, seat.principal)
            why = "\(Messages.words(move)), \(SeatView.because(move))"
        } else if !isWhole && !hasSeenMove && isPlaced {
            (seat.origin, why) = (.unknown, "its change began earlier; --all reads those decisions")
        } else {
            seat.principal = commanded[node]?.principal
            seat.origin = .init(nil, seat.principal)
            why = seat.principal.map { "\($0.text) asked for it" } ?? "a rule of Muster decided it"
        }
        seat.sentence =
            "\(node.text) has been a \(member.role.rawValue) since "
            + "\(Messages.moment(entry.decision.at)) (decision \(entry.sequence)): \(why)"
        return seat
    }
}
