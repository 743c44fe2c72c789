import MusterModel

// Space, and the failures of nodes.

extension Sample {
    private static let space = DiskSpace(free: 1 << 38, total: 1 << 40)

    private static let rejection: Refusal = {
        var refusal = Refusal.commandRejected(in: g1, n1, 1, "addMember")
        refusal.said = "no space left"
        return refusal
    }()

    static let spaceReport: GroupsReport = {
        var report = GroupsReport(observer: identity, groups: [])
        (report.space, report.sizes) = (space, [ReplicaSize(group: g1, bytes: 1 << 33)])
        return report
    }()

    static let repeatingReport: GroupsReport = {
        var report = GroupsReport(observer: identity, groups: [])
        (report.mark, report.repeated) = (12, [RepeatedReport(mark: 11, changes: "40 0 -7,x,")])
        return report
    }()

    static let shortenedList: ListedGroups = {
        var listed = ListedGroups(capabilities: Capabilities(), groups: [])
        listed.gone = [g1]
        return listed
    }()

    static let spaceEvents: [Event] = {
        var policy = Policy()
        (policy.movesPerNodeMax, policy.diskUseMax) = (2, 70)
        return [
            .node(.spaceObserved(n3, space)), .node(.spaceObserved(n3, nil)),
            .group(.sizeObserved(g1, 1 << 33)),
            .node(.groupsAdded(identity, version: 2, shortenedList)), .move(.ended(g1, rejection)),
            .cluster(.policyConfigured(policy)),
        ]
    }()

    static let unsettledSpaceState: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        var node = NodeState(upLeast, at: time(1))
        node.identity.node = n1
        node.space = space
        node.spaceJump = SpaceJump(totalBefore: 1 << 39, until: time(90_000))
        node.vacatedSpace = VacatedSpace(until: time(900_000))
        node.vacatedSpace?.unreportedBytes = 1 << 33
        node.vacatedSpace?.unfreedBytes = 1 << 34
        state.nodes[n1] = node
        return state
    }()

    static let arrivalState: ClusterState = {
        var state = unsettledSpaceState
        state.nodes[n1]?.arrivedBytes = 1 << 32
        return state
    }()

    static let partialFailureState: ClusterState = {
        var problem = NodeProblem(untyped: .serverSilent, "it serves no clients")
        problem.keepsVoting = true
        var state = onsetState
        state.nodes[n1]?.problems = [problem]
        return state
    }()

    static let electionState: ClusterState = {
        var problem = NodeProblem(untyped: .alarm, "it lacks memory")
        (problem.awaited, problem.blocksWrites) = ([n2], true)
        var state = onsetState
        state.nodes[n1]?.problems = [problem]
        let first = ElectionSeries(at: time(1), after: nil, lease: .seconds(10))
        state.groups[g1]?.elections = ElectionSeries(at: time(2), after: first, lease: .seconds(10))
        return state
    }()

    static let onsetState: ClusterState = {
        var onsets = NodeOnsets()
        (onsets.leaving, onsets.conflict, onsets.recovery) = (time(1), time(2), time(3))
        (onsets.nearlyFullDisk, onsets.unplacedCopies, onsets.laggingCopies) = (
            time(4), time(5), time(6)
        )
        (onsets.unprovedCopies, onsets.missingEngineMember, onsets.smallEngineGroup) = (
            time(7), time(8), time(9)
        )
        onsets.silence = time(12)
        var group = GroupState()
        group.newestMemberSince = time(13)
        (group.voterCountSince, group.tooFewVotersSince) = (time(10), time(11))
        var state = unsettledSpaceState
        state.nodes[n1]?.onsets = onsets
        state.groups[g1] = group
        return state
    }()

    static let spaceState: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        var node = NodeState(upLeast, at: time(1))
        node.identity.node = n1
        node.space = space
        node.groups = (10..<42).map {
            NodeGroup(
                group: GroupID(unchecked: "g\($0)"), capabilities: Capabilities(), applied: nil)
        }
        node.failedCopies = PlacementFailures(rejection, at: time(2), after: nil, Policy())
        node.failedLeads = node.failedCopies
        node.failedLeads?.trial = time(70_000)
        var group = GroupState()
        group.bytes = 1 << 33
        group.givenLeadership = GivenLeadership(node: n1, since: time(70_100))
        group.repetition = AttemptSeries(.balance, at: time(1), after: nil, Policy())
        group.repetition?.tried = [n3, n1]
        (state.nodes[n1], state.groups[g1]) = (node, group)
        return state
    }()
}
