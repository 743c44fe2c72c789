internal import MusterLiveness
internal import MusterModel
internal import MusterPermits
internal import MusterReports
internal import MusterState
internal import MusterVerdicts

/// The round over the whole cluster that a manager makes at least once in a lease. It records what has become
/// true only because time has passed.
///
/// The order matters. Whether the manager is blind is decided before any node is suspected, so a manager that
/// hears nobody schedules no removal.
struct Supervision: RuleComponent {
    /// The maximum number of events about nodes in one decision. The next wake-up continues.
    private static let eventsMax = 64

    let situation: Situation

    init(_ situation: Situation) { self.situation = situation }

    /// The events of the first part that has any.
    var verdict: Verdict {
        let expired = Holds(situation).expirations
        let resized = situation.isManaged ? Drift(situation).raisedGroupSizes : []
        if let events = Events(expired + resized) { return .act(events) }
        let blindness = BlindnessGuard(situation)
        if situation.isManaged, let events = blindness.newGap ?? blindness.changeOfFreeze {
            return .act(events)
        }
        if let events = Events(Dissent(situation).events) { return .act(events) }
        return .settled(unless: eventsOfNodes)
    }

    /// Liveness is also recorded without a policy. Then it has no consequences.
    private var eventsOfNodes: [Event] {
        let (liveness, entries) = (NodeLiveness(situation), AcknowledgedEntries(situation))
        lazy var silent = entries.nodesSilentBesideOthers
        var events: [Event] = []
        for (node, known) in nodes where events.count < Self.eventsMax && !isSteady(known) {
            switch liveness.transition(of: known) {
            case .fellSilent(let change):
                events += change.all + entries.note(of: known, inGroupsWith: silent)
            case .returned(let change), .scheduled(let change): events += change.all
            case .none: events += entries.continueNotes(of: known)
            }
            events += IdentityConflicts(situation).eventsIfConflictBeginsOrEnds(for: known)
            events += Dissent(situation).endOfOverruling(of: node, in: known.overruledIn)
            // The acceptance of a stray view changes a configuration, so it is a decision of its own.
            if events.isEmpty, let own = Events(StrayViews(situation).endOrAcceptance(on: known)) {
                return own.all
            }
            if !events.isEmpty, evidence.groupsRead >= AcknowledgedEntries.notesMax { break }
        }
        return events
    }

    /// Whether the node stays up, and nothing about it is in doubt. Nearly all nodes are like that, and this check
    /// is cheap.
    private func isSteady(_ known: borrowing NodeState) -> Bool {
        known.conflict == nil && known.strays.isEmpty && known.overruledIn.isEmpty
            && NodeLiveness(situation).staysUp(known)
            && evidence.look(known.identity.node) { $0.rival == nil } ?? true
    }
}
