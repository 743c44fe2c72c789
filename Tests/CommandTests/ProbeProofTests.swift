import MusterAPI
import MusterModel
import MusterWire
import Testing

/// What the gate concludes from the pods that Kubernetes reports.
struct ProbeProofTests {
    private static let now = Timestamp(milliseconds: 1_000_000)

    /// A pod as the API server writes it, with a field manager that owns 300 variables.
    private static func pod(
        _ number: Int, isReady: Bool = true, passesProbe: Bool = true, isTerminating: Bool = false
    ) throws -> Pod {
        let fields = (0..<300).map { #""k:{\"name\":\"V\#($0)\"}":{}"# }.joined(separator: ",")
        let deletion = isTerminating ? #""deletionTimestamp":"2026-01-01T00:00:00Z","# : ""
        let text = """
            {"metadata":{"name":"kv-etcd-\(number)","uid":"u\(number)",\(deletion)
              "managedFields":[{"fieldsV1":{\(fields)}}]},
             "status":{"conditions":[{"type":"Ready","status":"\(isReady ? "True" : "False")"}],
              "containerStatuses":[{"name":"etcd","ready":\(passesProbe),"state":{"running":{}}}]}}
            """
        return try JSONReader.read(ofKubernetes: Array(text.utf8), Pod.init)
    }

    private func proof(third: Pod, state: ClusterState? = nil) throws -> ProbeProof {
        let pods = [try Self.pod(0), try Self.pod(1), third]
        return ProbeProof(container: "etcd", pods: pods, size: 3, state: state, now: Self.now)
    }

    private func mayStopFirst(_ proof: ProbeProof, leaving: [String] = []) throws -> Bool {
        proof.refusal(toStop: try Self.pod(0), besides: leaving) == nil
    }

    /// A cluster in which Muster knows only this of the third node.
    private func state(_ change: (inout NodeState) -> Void) -> ClusterState {
        var state = ClusterState(id: ClusterID(unchecked: "kv"), genesis: .zero)
        for number in 0..<3 {
            let identity = NodeIdentity(
                node: NodeID(unchecked: "kv-etcd-\(number)"),
                store: Identifier(high: 1, low: UInt64(number)), start: Incarnation(1))
            let up = NodeUp(
                identity: identity, boot: identity.store, role: .voter, blank: false, engine: nil,
                address: "", zone: "", groupsVersion: 1, groups: [])
            var known = NodeState(up, at: .zero)
            if number == 2 { change(&known) }
            state.nodes[identity.node] = known
        }
        return state
    }

    @Test func `a pod may stop only while a majority of the others is ready and stays`() throws {
        let whole = try proof(third: Self.pod(2))
        #expect(try mayStopFirst(whole))
        #expect(try !mayStopFirst(whole, leaving: ["u2"]))
        let others = [
            try Self.pod(2, isTerminating: true), try Self.pod(2, isReady: false),
            try Self.pod(2, isReady: false, passesProbe: false),
        ]
        for third in others { #expect(try !mayStopFirst(proof(third: third))) }
    }

    @Test(arguments: [(20, false), (200, true)])
    func `a ready pod whose agent is silent counts when Kubernetes would have missed its machine`(
        seconds: Int, counts: Bool
    ) throws {
        let since = Timestamp(milliseconds: 1_000_000 - Int64(seconds) * 1000)
        let silent = state { ($0.liveness, $0.livenessSince) = (.down, since) }
        let proof = try proof(third: Self.pod(2), state: silent)
        #expect(try mayStopFirst(proof) == counts)
        #expect(proof.isOnlyProof == counts)
    }

    @Test func `the probes replace a permit only if Muster cannot see a server`() throws {
        let refused = state { $0.problems = [NodeProblem(untyped: .accessRefused, "no user")] }
        #expect(try proof(third: Self.pod(2), state: refused).isOnlyProof)
        let down = try proof(
            third: Self.pod(2),
            state: state { $0.problems = [NodeProblem(untyped: .serverDown, "gone")] })
        #expect(try !down.isOnlyProof && !mayStopFirst(down))
    }
}
