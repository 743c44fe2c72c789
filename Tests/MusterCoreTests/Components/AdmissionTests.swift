import MusterAdmission
import MusterModel
import MusterState
import MusterVerdicts
import Testing

@Suite struct AdmissionTests {
    private let member = VotingGroup.name(1)
    private let spare = NodeID(unchecked: "spare")
    private var voting = VotingGroup(count: 3, healthy: 0b111, desired: 3)

    init() { voting.outsider = spare }

    @Test(arguments: [("a:1", false), ("b:1", true)])
    func `a node with the address of a living member may not join`(address: String, isFit: Bool)
        throws
    {
        let situation = voting.situation { state in
            state.nodes.update(member) { $0.address = "a:1" }
            state.nodes.update(spare) { $0.address = address }
        }
        let known = try #require(situation.cluster.nodes[spare])
        #expect((JoinAdmission(situation).refusalIfNodeIsUnfit(known) == nil) == isFit)
    }

    @Test func `a node that is not listed is a successor only by request`() {
        let admission = SuccessorAdmission(voting.situation { $0.policy?.joinPolicy = .listed })
        #expect(admission.candidates(for: member).isEmpty)
        #expect(admission.candidates(for: member, byRequest: true) == [spare])
    }

    @Test func `a request that has waited for longer than its validity has expired`() {
        let request = VotingGroup.request(.remove(node: member))
        func refusal(after seconds: Int) -> Refusal.Code? {
            RequestAdmission(voting.situation(after: seconds))
                .refusalAtArrival(of: request, appendedAt: VotingGroup.now)?.code
        }
        #expect(refusal(after: 60) == nil)
        #expect(refusal(after: 61) == .expired)
    }
}
