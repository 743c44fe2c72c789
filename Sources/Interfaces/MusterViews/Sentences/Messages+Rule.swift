internal import MusterCore
package import MusterModel
internal import MusterState

// The rule behind each event, in one sentence with the values of the policy at that time.

extension Messages {
    /// Nil if the event needs no explanation.
    ///
    /// - Parameter policy: the policy at that time. Without it the sentence has no values.
    package static func rule(_ event: Event, _ policy: Policy?) -> String? {
        let values = Values(policy: policy)
        let own: String? =
            switch event {
            case .list,
                _ where policy?.membership == .events:
                ListSentences.rule(event, values)
            case .cluster(let event): rule(event, values)
            case .node(let event): rule(event, values)
            case .group(let event): rule(event)
            case .proposal(let event): rule(event, values)
            case .removal(let event): rule(event, values)
            case .change(let event): event.legacyDescription?.rule ?? rule(event, values)
            case .step(let event): rule(event, values)
            case .command(let event): rule(event, values)
            case .seats(let event): rule(event)
            case .old(let event): event.rule
            case .request, .move: nil
            }
        if policy?.membership == .events {
            // Lists share some refusals with Raft clusters, but have only the rules of section 10.
            return own
                ?? event.refusal?.rule.flatMap {
                    $0.number.hasPrefix("10.") ? words($0, values) : nil
                }
        }
        if own == nil, event.refusal?.code == .superseded {
            return
                "work ends when it is no longer wanted, or when other work has priority; rule 6.1"
        }
        return own ?? event.refusal?.rule.map { words($0, values) }
    }

    /// The rule with the value of the policy that matters most, and its number.
    private static func words(_ rule: MembershipRule, _ values: Values) -> String {
        rule.sentence + (rule.setting.map { values.of($0) } ?? "") + "; rule \(rule.number)"
    }

    /// Formats values of a policy in brackets. The texts are empty without a policy.
    package struct Values {
        package let policy: Policy?

        /// With the name of its option: `(removal-delay 10 m)`.
        package func of(_ path: PartialKeyPath<Policy>) -> String {
            guard let policy, let member = Policy.members.first(where: { $0.path == path }) else {
                return ""
            }
            let name = "\(member.name)".map { $0.isUppercase ? "-" + $0.lowercased() : "\($0)" }
            return " (\(name.joined()) \(PolicyMembers.text(member.value(in: policy))))"
        }

        /// The mode of a rule: `(removal propose)`.
        package func mode(_ rule: Rule) -> String {
            policy.map { " (\(rule.rawValue) \($0.mode(rule).rawValue))" } ?? ""
        }
    }

    private static func rule(_ event: ClusterEvent, _ values: Values) -> String? {
        switch event {
        case .timeGap:
            "if no node of a cluster is heard for more than a lease, the full delay of every "
                + "pending removal starts again" + values.of(\.lease)
        case .frozen:
            "no node is removed while at least 2 members, and at least half of them, are silent, "
                + "because the manager itself may be cut off"
        case .calmed, .thawed:
            "a freeze ends when enough nodes were heard for a whole lease; then full removal "
                + "delays start again" + values.of(\.lease)
        case .paused: "during a pause automation only observes; requests still work"
        case .resumed(.expired), .pauseEnded(_, .expired): expiryRule
        case .pauseEnded: nil
        case .blinded: words(.blindness, values)
        case .sighted:
            "removals are possible again after a whole lease without signs that the manager is cut "
                + "off; then full removal delays start again" + values.of(\.lease)
        case .policyConfigured, .identified, .resumed, .forgotten: nil
        }
    }

    private static func rule(_ event: NodeEvent, _ values: Values) -> String? {
        switch event {
        case .suspected(_, _, let by?):
            "a report of another program makes a node suspected at most; the report of \(by.text) "
                + "does not shorten the removal delay"
        case .suspected:
            "a node that is silent for \(Policy.suspectLeases) lease is suspected"
                + values.of(\.lease)
        case .down:
            "a node that is silent for \(Policy.downLeases) leases is down" + values.of(\.lease)
        case .seenUp:
            "the report of another program counts as a sign of life: the silence and a pending "
                + "removal delay start again, but no change is started for the node"
                + values.of(\.removalDelay)
        case .problemsChanged(_, let problems)
        where problems.contains { $0.code == .serverDown || $0.code == .serverSilent }:
            "a node is removed by itself only if its agent is silent, too; as long as the agent is "
                + "heard, a person decides"
        case .returned:
            "a node that has returned cannot lead or be promoted for some time"
                + values.of(\.trustDelay)
        case .identityConflict:
            "Muster sends no commands for a node while two processes or disks use its name"
        case .held:
            "automation does not change a held node, and the node does not count as healthy"
        case .strayObserved: "a view counts only if it can follow from the known configuration"
        case .strayAccepted:
            "a group goes on without most of its voters only if they confirm no leader of their own"
        case .stopAllowed: "a node may stop if every group can do without it, given all holds"
        case .released(_, .back, _?):
            "a permit ends when no further stop can be its owner's, and the node is healthy; rule 7.13"
        case .released(_, .back, _): "a hold until back ends when the node has caught up again"
        case .released(_, .diskLost, _):
            "a finished permit does not delay the repair of a lost disk"
        case .released(_, .expired, _), .holdEnded(_, _, .expired): expiryRule
        case .holdEnded: nil
        case .matchNoted:
            "Muster records the last known log entry of a silent node; if the node comes back with "
                + "fewer entries, it must not vote"
        case .removed(_, _, .silence):
            "a disk that was removed because of silence can join again if the join policy allows it"
        case .removed:
            "a disk that was removed for another reason than silence returns only by request"
        case .copiesMissed, .copiesGivenUp, .acceptedRisksEnded:
            "only a person gives up a last copy; rule 4.12"
        case .started, .groupsChanged, .groupsAdded, .problemsChanged, .stopAnnounced,
            .leaveAnnounced, .refused, .conflictEnded, .syncChanged, .drained, .released,
            .joinRefused, .joined, .forgotten, .strayEnded, .spaceObserved, .logAccepted,
            .inventoryChanged, .settingsChanged, .wentAway, .serverSeen, .permitChanged:
            nil
        }
    }

    private static func rule(_ event: GroupEvent) -> String? {
        switch event {
        case .driftDetected:
            "Muster accepts and reports a change that it did not make, and never reverts it by "
                + "itself"
        case .replicasAsked:
            "the number of replicas that the engine's settings ask for counts instead of the policy's"
        case .desiredChanged:
            "joins increase the target size of a group; only a person can reduce it"
        case .recreated: "nothing that was known of a group applies to another incarnation"
        case .majorityPrevailed:
            "a majority of the voters that agrees for a lease prevails over any one node"
        case .leaderObserved, .configurationObserved, .configurationDisputed, .deleted,
            .incarnationObserved, .sizeObserved, .overrulingEnded, .removalWithdrawn:
            nil
        }
    }

    private static func rule(_ event: ProposalEvent, _ values: Values) -> String? {
        switch event {
        case .proposed(let rule, _, _, _):
            "in the mode propose, Muster prepares a request, and a person approves it"
                + values.mode(rule)
        case .withheld(let rule, _, _, let refusal, _) where refusal.code == .observing:
            "in the mode observe, Muster only reports what it would do"
                + values.mode(rule)
        case .withheld, .ended: nil
        }
    }

    private static func rule(_ event: RemovalEvent, _ values: Values) -> String? {
        switch event {
        case .scheduled where values.policy.map { !$0.removesSilentNodes } ?? false:
            "when the removal delay ends, Muster only reports or proposes the removal"
                + values.mode(.removal)
        case .scheduled:
            "a silent member is removed after the removal delay, if its leaders had no contact "
                + "with it during the whole delay and a majority is healthy without it"
                + values.of(\.removalDelay)
        case .rescheduled(_, _, .extended): "a person can postpone a removal"
        case .rescheduled:
            "after an interruption the full removal delay starts again"
                + values.of(\.removalDelay)
        case .cancelled(_, .heard), .cancelled(_, .contact):
            "any sign of life, from the node's agent or from a leader, cancels the removal"
        case .cancelled(_, .request):
            "the node is not removed during this silence; the next silence starts a new removal "
                + "delay"
        case .cancelled, .blocked: nil
        }
    }

    private static func rule(_ event: ChangeEvent, _ values: Values) -> String? {
        switch event {
        case .started(let change, _): begin(change, values)
        case .stalled:
            "a stalled change keeps its completed steps; it is tried again when the node restarts, "
                + "or after this time" + values.of(\.stallRetry)
        case .superseded, .ended: nil
        }
    }

    private static func rule(_ event: SeatEvent) -> String? {
        event.seats.contains { $0.want == .givenUp }
            ? "a change that is given up takes back only members that it has added and that are "
                + "still learners, or lack the data" : nil
    }

    private static func rule(_ event: StepEvent, _ values: Values) -> String? {
        switch event {
        case .done(_, _, .catchUp, _): Refusal.notCaughtUp.rule.map { words($0, values) }
        case .done(_, _, let name, _) where name != .seed && name != .start && name != .stop:
            "a step is done when a confirmed view of a leader shows its effect, whatever the agent "
                + "reports"
        case .started, .blocked, .done, .failed: nil
        }
    }

    private static func rule(_ event: CommandEvent, _ values: Values) -> String? {
        switch event {
        case .issued(let command, _), .addressAsked(let command, _): rule(command, values)
        case .failed:
            "a command that failed without effect is repeated after a delay that doubles each time"
                + values.of(\.attemptsMax)
        case .inDoubt:
            "a command with an unknown outcome is not repeated; the group is not changed until a "
                + "leader's view shows the outcome"
        case .reported, .doubtResolved, .observationAsked, .addressSettled: nil
        }
    }

    private static func begin(_ change: Change, _ values: Values) -> String {
        switch (change.kind, change.reason) {
        case (.join, .request): "a person requested it, and the identity of the node is valid"
        case (.join, _):
            "a node that reports that it is up joins automatically if the join policy allows it"
                + values.of(\.joinPolicy)
        case (.replace, .silence):
            "the removal delay has passed, but too few voters would remain: in each group, another "
                + "node joins before the silent one leaves" + values.of(\.votersMin)
        case (.replace, _):
            "the new node first catches up in all groups; then the old one leaves group by group"
        case (_, .silence):
            "the removal delay has passed, the leaders had no contact with the node during all of "
                + "it, and the removal is safe for every group" + values.of(\.removalDelay)
        case (.remove, _), (.leave, _):
            "a removal starts only if it is safe for every group of the node"
        default: "a person requested it"
        }
    }

    private static let expiryRule = "holds and pauses always end automatically"
}

extension Event {
    /// The refusal that the sentence of the event contains; nil if it has none.
    package var obstacle: Refusal? {
        switch self {
        case .node(.identityConflict(_, let refusal)), .change(.stalled(_, let refusal, _)),
            .move(.ended(_, let refusal?)), .command(.addressSettled(_, let refusal?)):
            refusal
        case .node(.strayObserved(let node, let stray)): stray.refusal(of: node)
        case .request(.waits(let waiting)): waiting.refusal
        default: refusal
        }
    }

    /// The reason why the event refuses, blocks or ends something; nil if it does not.
    package var refusal: Refusal? {
        switch self {
        case .request(.rejected(_, let refusal, _)), .request(.completed(_, let refusal?)),
            .removal(.blocked(_, let refusal, _)), .step(.blocked(_, _, let refusal, _)),
            .step(.failed(_, _, _, let refusal)), .node(.joinRefused(_, _, let refusal)),
            .node(.refused(_, _, let refusal)), .proposal(.withheld(_, _, _, let refusal, _)),
            .proposal(.ended(_, _, let refusal?)), .change(.ended(_, let refusal?)):
            refusal
        default: nil
        }
    }
}
