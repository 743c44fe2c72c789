internal import MusterCore
package import MusterModel
internal import MusterState

/// What can be the matter with a list of members, or with the nodes of the symptom.
package enum ListCondition: Sendable {
    case restored
    case raftReported(NodeID)
    /// No member has the data, or the list is empty.
    case noData
    case outage(members: Int)
    case down(PendingRemoval?)
    case held(Claim)
    /// A member needs a new copy.
    case unsynced
    case leaveBlocked(Refusal)
    case joinRefused(Refusal)
    case copyFails(CopyFailure)
    case copyShowsNoProgress(source: NodeID)
}

/// Finds the symptoms of a cluster with a `MemberList`.
struct ListSymptoms {
    /// The further symptoms with one code become one, so that a thousand dead workers fit on a screen.
    private static let singleSymptomsMax = 8

    let examined: ExaminedCluster
    let list: ListDescription

    private var state: ClusterState { examined.state }
    private var policy: Policy { state.policy ?? Policy() }

    var all: [Symptom] {
        let ofNodes = state.nodes.values.flatMap(symptoms)
        return symptomsOfCluster
            + FindingCode.allCases.flatMap { code in folded(ofNodes.filter { $0.code == code }) }
    }

    private var symptomsOfCluster: [Symptom] {
        var found: [Symptom] = []
        if let report = list.raftReport {
            found.append(
                Symptom(
                    .listSuspended, .list(.raftReported(report.node)), nodes: [report.node],
                    since: report.at))
        }
        if list.awaitsConfirmation {
            found.append(Symptom(.listSuspended, .list(.restored), since: state.restoredAt))
        }
        if policy.sync == .copy, list.origin != nil, !state.nodes.hasValue({ $0.listing.isSynced })
        {
            let waiting = state.nodes.filter(\.value.isCandidate).map(\.key)
            found.append(Symptom(.lastCopyMissing, .list(.noData), nodes: waiting))
        }
        if state.hasOutage {
            let absent = state.nodes.filter {
                $0.value.listing.isMember && !$0.value.agent.isHeard
            }
            found.append(
                Symptom(
                    .nodesSilent, .list(.outage(members: list.memberCount)),

                    nodes: absent.map(\.key), since: absent.map(\.value.livenessSince).max()))
        }
        return found
    }

    private func symptoms(of node: NodeState) -> [Symptom] {
        let (name, listing) = (node.identity.node, node.listing)
        var found: [Symptom] = []
        func add(
            _ code: FindingCode, _ condition: ListCondition,
            _ severity: Symptom.Severity = .trouble, since: Timestamp?
        ) {
            found.append(Symptom(code, .list(condition), severity, nodes: [name], since: since))
        }

        for hold in node.ordinaryHolds.live(at: examined.now) {
            add(.held, .held(hold), .notice, since: hold.since)
        }
        if listing.isMember, node.agent == .down, !state.hasOutage {
            add(
                .memberDown, .down(node.removal), examined.severity(ofOutageOf: [name]),
                since: node.livenessSince)
        }
        if listing.isMember, node.isCandidate { add(.diskLost, .unsynced, since: nil) }
        switch state.refusalStillInEffect(of: name) {
        case let refusal? where node.leaving:
            add(.removalBlocked, .leaveBlocked(refusal), since: node.onsets?.leaving)
        case let refusal?
        where [.ownData, .otherKind, .excluded, .notListed].contains(refusal.code):
            add(
                .nodeOutside, .joinRefused(refusal),
                [.ownData, .otherKind].contains(refusal.code) ? .trouble : .notice,
                since: refusal.code == .excluded ? listing.departure?.at : node.started)
        default: break
        }
        if let failure = listing.failure, node.isCandidate, !listing.isExcluded {
            add(
                .changeStuck, .copyFails(failure),
                failure.count >= min(3, policy.attemptsMax) ? .trouble : .notice,
                since: nil)
        }
        if let copy = listing.copy, let source = listing.source {
            let progress = examined.evidence.nodes[name]?.copies.map(\.moved) ?? []
            let since = progress.reduce(copy.issued, max)
            if examined.now - since > policy.copyLimit {
                add(.changeStuck, .copyShowsNoProgress(source: source), since: since)
            }
        }
        return found
    }

    private func folded(_ symptoms: [Symptom]) -> [Symptom] {
        let sorted = symptoms.sorted { $0.severity < $1.severity }
        let rest = sorted.dropFirst(Self.singleSymptomsMax)
        guard var last = rest.first else { return sorted }
        last.nodes = rest.flatMap(\.nodes)
        return sorted.prefix(Self.singleSymptomsMax) + [last]
    }
}
