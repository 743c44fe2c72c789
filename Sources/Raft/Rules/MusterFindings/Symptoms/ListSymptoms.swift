internal import MusterCore
internal import MusterList
package import MusterModel
internal import MusterState

/// What can be the matter with a list of members, or with the nodes of the symptom.
package enum ListCondition: Sendable {
    case restored
    case raftReported(NodeID)
    /// No member has the data, or the list is empty.
    case noData
    case outage(members: Int)
    /// Members are up, but none of them is ready.
    case noneReady
    /// A member that is no source has better data than the sources. These are named if their data is unconfirmed.
    case dataAway(unconfirmed: [NodeID])
    case dataUnconfirmed
    case rivalRefused
    case displaced
    case drained(Claim)
    case down(PendingRemoval?, isReplaced: Bool)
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
        let availability = ListAvailability(
            list: list, hasData: policy.sync == .copy,
            nodes: state.nodes.values.compactMap(\.listing.node))
        let replaced = availability.replaced
        let others =
            availability.symptoms + availability.nodes.flatMap(symptomsOfStanding)
            + state.nodes.values.flatMap { symptoms(of: $0, replaced: replaced) }
        return symptomsOfCluster
            + FindingCode.allCases.flatMap { code in folded(others.filter { $0.code == code }) }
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
        return found
    }

    /// A rival that only waits may be a quick restart. A displaced node that is down only waits for its removal.
    private func symptomsOfStanding(of node: ListedNode) -> [Symptom] {
        let nodes = [node.name]
        var found = node.drains.all.map {
            Symptom(.drained, .list(.drained($0)), .notice, nodes: nodes, since: $0.since)
        }
        if let rival = node.rival, rival.isRefused {
            found.append(
                Symptom(.duplicateNode, .list(.rivalRefused), nodes: nodes, since: rival.place.time)
            )
        }
        let takesPart = node.isMember || node.departure == nil
        if let displacement = node.displacement, node.liveness == .up, takesPart {
            found.append(
                Symptom(.nodeDisplaced, .list(.displaced), nodes: nodes, since: displacement.since))
        }
        if node.isDataUnconfirmed, node.liveness == .up {
            found.append(
                Symptom(
                    .dataUnconfirmed, .list(.dataUnconfirmed), .notice, nodes: nodes,
                    since: node.started))
        }
        return found
    }

    private func symptoms(of node: NodeState, replaced: [NodeID]) -> [Symptom] {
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
            let isReplaced = replaced.contains(name) && node.removal?.blocked == nil
            add(
                .memberDown, .down(node.removal, isReplaced: isReplaced),
                isReplaced ? .notice : examined.severity(ofOutageOf: [name]),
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
