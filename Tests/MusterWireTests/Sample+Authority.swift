import MusterModel

// Reports that a majority has overruled, and the correction of an address.
extension Sample {
    private static let group = GroupID(unchecked: "g1")
    private static let moment = Timestamp(milliseconds: 1_700_000_000_000)
    private static let asking = RequestID(unchecked: "r-7")

    private static let updateAddress = Command(
        action: .updateAddress(overwrites: true), group: group, node: n1, store: identity.store,
        executor: identity, require: nil, notAfter: moment, attempt: 1)

    static let authorityEvents: [Event] = {
        var problem = NodeProblem(untyped: .addressWrong, "the list has another address")
        problem.addressChange = .server
        var match = LogMatch(group: group, index: LogIndex(90), term: Term(5))
        match.ownWord = LogIndex(88)
        return [
            .group(.majorityPrevailed(group, leader: n1, overruled: n3)),
            .group(.overrulingEnded(group, n3)), .group(.removalWithdrawn(group, n3)),
            .node(.problemsChanged(n1, [problem])),
            .node(.matchNoted(n1, store: identity.store, matches: [match])),
            .command(.addressAsked(updateAddress, asking)),
            .command(.addressSettled(n1, .attemptsUsedUp(n1, 1, "updateAddress"))),
        ]
    }()

    static let authorityDecision: Decision = {
        var made = decision(.timer(.liveness), authorityEvents, full: false)
        made.evidence = dissent
        return made
    }()

    private static let dissent: Evidence = {
        let report = GroupReport(
            group: group, state: .leader, term: Term(5), leader: n1, applied: nil, view: nil)
        var view = UnrecordedView(observer: identity, report: report, since: moment)
        (view.isDeferred, view.outrankedBy) = (true, n3)
        var (evidence, seen, member) = (Evidence(), GroupEvidence(), MemberEvidence())
        member.allegiance = AcceptedLeader(leader: n1, term: Term(5))
        seen.members[n1] = member
        (evidence.groups[group], evidence.unheeded) = (seen, [view])
        return evidence
    }()

    static let authorityState: ClusterState = {
        var (state, correction) = (inventoryState, AddressCorrection(since: moment))
        let id = CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7)
        correction.outstanding = IssuedCommand(id: id, command: updateAddress, issued: moment)
        (correction.requests, correction.failures) = ([asking], 2)
        state.nodes.update(n1) { ($0.addressCorrection, $0.overruledIn) = (correction, [group]) }
        state.nodes.update(n1) { $0.overruledUntil = correction.since }
        state.nodes.update(n1) { $0.wasInDeletedGroup = true }
        return state
    }()
}
