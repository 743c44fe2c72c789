import MusterCore
import MusterJournal
package import MusterModel
import MusterState
package import MusterWire

/// The recent heartbeats and facts of one cluster, in the order of their times.
package struct HeardMessages {
    package var messages: [(message: InputMessage, heard: Evidence.Heard)] = []
    private let state: ClusterState
    /// Earlier reports count only if later ones repeat them.
    private let begin: Timestamp

    /// How much of the past the evidence has.
    package enum Depth: Sendable {
        /// All that a manager would have.
        case whole
        /// Enough for the health of groups and for problems. Of a group in which nothing is wrong or in
        /// progress, it does not tell for how long that has been so.
        case present
    }

    package init(of state: ClusterState, since begin: Timestamp) {
        self.state = state
        self.begin = begin
    }

    /// What the messages show, as far back as the depth says.
    package func evidence(_ depth: Depth) -> Evidence {
        guard depth == .present, state.index.isKept, let newest = messages.last?.heard.appended
        else {
            return evidence(since: begin)
        }
        // Two views show which members keep up.
        let recent = max(begin, newest - (state.policy ?? Policy()).observationInterval * 5 / 2)
        let latest = evidence(since: recent)
        var needed: [GroupID: [NodeID]?] = [:]
        for (place, group) in state.groups.keys.enumerated() {
            let unheard = state.groups.look(at: place) { unheardMembers(of: group, $0, latest) }
            if unheard != [] { needed[group] = .some(unheard) }
        }
        if needed.isEmpty { return latest }
        return evidence(since: recent) { group, observer in
            needed[group].map { $0?.contains(observer) ?? true } ?? false
        }
    }

    /// - Parameters:
    ///   - recent: from then on, all reports count.
    ///   - isNeeded: whether an earlier report of a node about a group counts; nil: none does.
    private func evidence(since recent: Timestamp, isNeeded: ((GroupID, NodeID) -> Bool)? = nil)
        -> Evidence
    {
        var evidence = Evidence()
        evidence.discardOutdated(after: state.breaks, engineSince: state.engineSince)
        // Each group gets its place first. An insertion would move thousands of others.
        for group in state.groups.keys { _ = evidence.groups.append(group, GroupEvidence()) }
        for (message, heard) in messages {
            let isEarly = heard.appended < recent
            var report: GroupsReport
            switch message.content {
            case .report(let soft) where isEarly && (isNeeded == nil || heard.appended < begin):
                evidence.marked.note(soft, at: heard.appended)
                continue
            case _ where heard.appended < begin: continue
            case .report(let soft) where isEarly:
                report = evidence.marked.complete(soft, at: heard.appended)
            case .fact(.groupObserved(let told)) where isEarly: report = told
            default:
                state.ingest(message, heard, &evidence)
                continue
            }
            let observer = report.observer.node
            report.groups.removeAll { isNeeded?($0.group, observer) != true }
            evidence.discardOutdated(after: state.breaks, engineSince: state.engineSince)
            state.ingest(report, heard, said: heard.appended, isFact: false, into: &evidence)
        }
        let places = evidence.groups
        evidence.groups = SortedMap()
        for (group, seen) in places where seen.oldest != nil {
            _ = evidence.groups.append(group, seen)
        }
        return evidence
    }

    /// The members of a calm group whose own agents have not spoken of it; nil if the group is not calm.
    private func unheardMembers(of group: GroupID, _ known: GroupState, _ latest: Evidence)
        -> [NodeID]?
    {
        guard known.isPlain, state.seats.of(group).isEmpty, let seen = latest.groups[group],
            let observation = seen.view, observation.view.confirmed, observation.commitBefore != nil
        else { return nil }
        var unheard: [NodeID] = []
        for member in observation.view.members {
            let node = member.member.node
            guard state.nodes.look(node, { $0.agent.isHeard }) == true,
                let own = seen.members[node],
                own.outOfContactSince == nil, own.caughtUpSince != nil
            else { return nil }
            if own.own == nil { unheard.append(node) }
        }
        return unheard
    }
}

extension ClusterState {
    /// Adds a heartbeat, a report or a start to the evidence.
    package func ingest(
        _ message: InputMessage, _ heard: Evidence.Heard, _ evidence: inout Evidence
    ) {
        evidence.discardOutdated(after: breaks, engineSince: engineSince)
        switch message.content {
        case .heartbeat(let stated):
            guard let heartbeat = admitting(stated) else { return }
            let isCurrent = nodes.isCurrent(heartbeat.identity)
            evidence.ingest(heartbeat, heard, lease: lease, isCurrent: isCurrent)
        case .report(let report):
            let whole = evidence.marked.complete(report, at: heard.appended)
            ingest(whole, heard, said: heard.appended, isFact: false, into: &evidence)
        case .fact(.groupObserved(let report)):
            ingest(report, heard, said: heard.appended, isFact: true, into: &evidence)
        case .fact(.nodeUp(let up)) where !hasMemberList:
            let isCurrent = nodes.isCurrent(up.identity)
            evidence.ingest(up, heard, lease: lease, isCurrent: isCurrent)
        case .fact, .request: break
        }
    }
}
