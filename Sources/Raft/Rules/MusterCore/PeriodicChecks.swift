internal import MusterLiveness
internal import MusterModel
internal import MusterPermits
internal import MusterReports
internal import MusterState
internal import MusterVerdicts

/// The checks that a manager runs on the whole cluster at least once per lease. They record what
/// changes through time alone, such as expired holds and silent nodes.
///
/// The manager first checks whether it is cut off itself, and only then whether nodes are down. So
/// a manager that receives no heartbeats removes no node.
struct PeriodicChecks: RuleComponent {
    /// A decision checks no further nodes once it has this many events. The next wake-up checks the
    /// remaining nodes.
    private static let nodeEventsPerDecisionMax = 64

    let situation: Situation

    init(_ situation: Situation) { self.situation = situation }

    /// Runs the checks in order, and acts on the first check that produces events.
    var verdict: Verdict {
        let expired = MaintenanceHolds(situation).expiryEvents
        let resized = situation.hasPolicy ? DriftDetection(situation).eventsRaisingTargetSizes : []
        if let events = NonEmptyEvents(expired + resized) { return .act(events) }
        let blindness = BlindnessGuard(situation)
        if situation.hasPolicy,
            let events = blindness.eventsForNewHeartbeatGap
                ?? blindness.eventsFreezingOrResumingRemovals
        {
            return .act(events)
        }
        if let events = NonEmptyEvents(UnrecordedViews(situation).eventsResolvingFirstView) {
            return .act(events)
        }
        if let events = NonEmptyEvents(eventsFromNodeChecks) { return .act(events) }
        return .actOrSettle(with: DepartedNodes(situation).eventsForgettingOldest)
    }

    /// The events from checking each node's liveness and identity. They are also recorded in a
    /// cluster without a policy, where they cause no changes.
    private var eventsFromNodeChecks: [Event] {
        let (liveness, entries) = (NodeLiveness(situation), AcknowledgedEntries(situation))
        lazy var silent = entries.nodesSilentWhileOthersAreHeard
        var events: [Event] = []
        for (node, nodeState) in nodes
        where events.count < Self.nodeEventsPerDecisionMax && !needsNoCheck(nodeState) {
            switch liveness.transition(of: nodeState) {
            case .fellSilent(let change):
                events +=
                    change.all
                    + entries.eventsRecordingAcknowledgedIndexes(
                        of: nodeState, inGroupsWith: silent)
            case .returned(let change), .removalScheduled(let change): events += change.all
            case .none: events += entries.eventsRecordingRemainingIndexes(of: nodeState)
            }
            events += IdentityConflicts(situation).eventsIfConflictBeginsOrEnds(for: nodeState)
            events += UnrecordedViews(situation).eventsEndingOverruling(
                of: node, in: nodeState.overruledIn)
            // Accepting a stray view changes a group's configuration, so do not combine it with
            // other events in one decision.
            if events.isEmpty,
                let strayEvents = NonEmptyEvents(
                    StrayViews(situation).eventsEndingOrAcceptingView(on: nodeState))
            {
                return strayEvents.all
            }
            if !events.isEmpty,
                evidence.countOfGroupsRead >= AcknowledgedEntries.groupsPerDecisionMax
            {
                break
            }
        }
        return events
    }

    /// Whether the node has no conflict of any kind, and either stays up or stays away. This cheap test
    /// lets the checks skip nearly all nodes.
    private func needsNoCheck(_ nodeState: borrowing NodeState) -> Bool {
        guard nodeState.conflict == nil, nodeState.strays.isEmpty, nodeState.overruledIn.isEmpty
        else { return false }
        let node = nodeState.identity.node
        if nodeState.agent == .down {
            return !cluster.isMember(node)
                && !evidence.hasNews(of: node, after: nodeState.livenessSince)
        }
        return NodeLiveness(situation).staysUp(nodeState)
            && evidence.withNodeEvidence(node) { $0.rival == nil } ?? true
    }
}
