internal import MusterCore
internal import MusterModel
internal import MusterState

/// The cost of one observation of a group in a large cluster. As in a manager, it is received,
/// decided and applied to a copy of the state.
package struct ObservationBenchmark {
    private let fleet: SampleCluster
    private let groupCount: Int

    package init(nodeCount: Int = 15, groupCount: Int = 100) {
        fleet = SampleCluster(name: "large", nodeCount: nodeCount, groupCount: groupCount)
        self.groupCount = groupCount
    }

    /// Observations as facts. Each reports a new leader of one group.
    ///
    /// - Returns: the last sequence number, to check that the work was done.
    package func facts(_ count: Int) -> UInt64 {
        var known = Known(state: fleet.state, evidence: heard(fleet.state))
        for index in 0..<count { observe(index, &known) }
        return known.state.head.sequence.value
    }

    /// The same with other clusters of 9 nodes and 16 groups. After each observation, one of them
    /// gets one too, and replaces the data of this cluster in the processor's caches.
    ///
    /// - Returns: the seconds of one observation of this cluster, with one other cluster and with
    ///   `others` clusters. Each value is the best of several alternating rounds of `count`
    ///   observations.
    package func facts(
        _ count: Int, beside others: Int, rounds: Int = 5
    ) -> (one: Double, many: Double) {
        let beside = (0..<others).map { _ in ObservationBenchmark(nodeCount: 9, groupCount: 16) }
        var knownBeside = beside.map {
            Known(state: $0.fleet.state, evidence: $0.heard($0.fleet.state))
        }
        var known = Known(state: fleet.state, evidence: heard(fleet.state))
        var (done, turns) = (0, Array(repeating: 0, count: others))
        func round(_ width: Int) -> Double {
            var seconds = 0.0
            for index in 0..<count {
                seconds += Stopwatch.seconds { observe(done, &known) }
                done += 1
                let other = index % width
                beside[other].observe(turns[other], &knownBeside[other])
                turns[other] += 1
            }
            return seconds / Double(count)
        }
        var best = (one: Double.infinity, many: Double.infinity)
        for _ in 0..<rounds {
            best.one = min(best.one, round(1))
            best.many = min(best.many, round(others))
        }
        return best
    }

    /// The data that a manager has of a cluster.
    private struct Known {
        var state: ClusterState
        var evidence: Evidence
    }

    /// One group has a new leader. The report is received, decided and applied.
    private func observe(_ index: Int, _ known: inout Known) {
        let state = known.state
        let report = report(
            index, leader: index / groupCount % min(7, fleet.nodes.count), of: state)
        let position = Position(TopicPartition(.events, 0), Offset(UInt64(index) + 1000))
        let moment = state.at + .milliseconds(1)
        let heard = Evidence.Heard(position: position, appended: moment)
        known.evidence.ingest(report, heard, lease: .seconds(10))
        let input = Input(
            cluster: state.id, source: .record(position, appended: moment),
            content: .fact(.groupObserved(report)))
        let (events, part) = state.decideRecordingReads(
            on: input, evidence: known.evidence, at: moment)
        let decision = Decision(
            at: moment, cause: .input(position, appended: moment, event: []), considered: [],
            evidence: part, principal: nil, correlation: "",
            manager: SampleCluster.manager, events: events)
        // The confirmed state does not change until this decision is read back.
        known.state.evolve(decision, hash: .zero)
    }

    /// Observations without news, as evidence. Each is received, and its group is evaluated.
    ///
    /// - Returns: how many evaluations led to a decision.
    package func looks(_ count: Int) -> Int {
        let state = fleet.state
        var evidence = heard(state)
        var found = 0
        for index in 0..<count {
            let report = report(index, leader: 0, of: state, term: 3)
            let position = Position(TopicPartition(.heartbeats, 0), Offset(UInt64(index) + 1000))
            let moment = state.at + .milliseconds(Int64(index / 100))
            evidence.ingest(
                report, Evidence.Heard(position: position, appended: moment), lease: .seconds(10))
            for subject in state.subjectsToEvaluate(afterReportOf: [report.groups[0].group]) {
                let input = Input(
                    cluster: state.id, source: .manager, content: .wake(subject))
                let events = state.decide(input, evidence: evidence, at: moment)
                found += events.isEmpty ? 0 : 1
            }
        }
        return found
    }

    /// Evidence with a current heartbeat of every node.
    private func heard(_ state: ClusterState) -> Evidence {
        var evidence = Evidence()
        for (index, node) in state.nodes.values.enumerated() {
            let position = Position(TopicPartition(.heartbeats, 0), Offset(UInt64(index)))
            evidence.ingest(
                Heartbeat(identity: node.identity, boot: node.boot, copies: []),
                Evidence.Heard(position: position, appended: state.at), lease: .seconds(10))
        }
        return evidence
    }

    private func report(
        _ index: Int, leader: Int, of state: ClusterState, term: UInt64? = nil
    ) -> GroupsReport {
        let group = SampleCluster.group(index % groupCount)
        let term = term ?? UInt64(index / groupCount) + 4
        let commit = LogIndex(UInt64(index) + 1000)
        let members = (state.groups[group]?.configuration?.members ?? []).map {
            MemberView(member: $0, match: commit, contactAge: .milliseconds(20))
        }
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(3), index: LogIndex(9)), commit: commit,
            firstIndex: LogIndex(1), members: members)
        let node = fleet.nodes[leader]
        let identity =
            state.nodes[node]?.identity
            ?? NodeIdentity(node: node, store: Identifier(high: 0, low: 0), start: Incarnation(0))
        return GroupsReport(
            observer: identity,
            groups: [
                GroupReport(
                    group: group, state: .leader, term: Term(term), leader: node, applied: commit,
                    view: view)
            ])
    }
}
