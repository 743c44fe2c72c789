package import MusterAgent
internal import MusterModel

// Whether the etcd of a blank node could start. etcd adds a member before its server starts, and adds
// none while a voter is away. So the old member of a replacement may have left by then.

extension EtcdExecutor {
    static let adviceWithoutHooks =
        "install the hooks by repeating the set-up with --installation and --overwrite (docs/raft/engines/etcd-reference.md#let-an-old-member-join-again), or give the agent --hooks"

    /// A member works without hooks, so their lack matters only once it leaves.
    static var warningWithoutHooks: NodeProblem {
        var warning = NodeProblem(
            .hookMissing, kind: "hookAbsent", about: ["startMember"],
            "the agent has no hook startMember, so the node cannot join again",
            advice: "if it is to return, \(adviceWithoutHooks)")
        warning.followsRemoval = true
        return warning
    }

    /// As `Executor` has it: the addresses, the way to the other members, and the hooks.
    package func checkStart(after seen: NodeObservation) async -> StartProspect {
        guard let hooks = await localHooks() else {
            return StartProspect([
                NodeProblem(
                    .hookMissing, kind: "noHooks",
                    "the agent has no hooks, so it cannot start etcd",
                    advice: Self.adviceWithoutHooks)
            ])
        }
        if !hooks.missing(["startMember"]).isEmpty {
            return StartProspect(hooks.missing(Self.programs))
        }
        var problems = [
            await addressProblem(options.peer, "--etcd-peer"),
            await addressProblem(options.endpoint, "--etcd"),
        ].compactMap { $0 }
        var variables = startVariables(beside: [], [:])
        do throws(EtcdClient.Problem) {
            let (members, bindings, _) = try await askNeighbours()
            let others = members.filter { !$0.peers.contains(options.peer) }
            variables = startVariables(beside: others, bindings)
        } catch {
            if let problem = accessProblem(error) { problems.append(problem) }
        }
        if let version = await clusterVersion() {
            variables.append("MUSTER_ETCD_CLUSTER_VERSION=\(version)")
        }
        let prospect = await hooks.with(variables).checkStart(after: seen)
        return StartProspect(problems + prospect.problems, settings: prospect.settings)
    }

    /// The variables of the hooks `startMember` and `checkStart`.
    ///
    /// - Parameter own: the member of this node; nil if it is not added yet.
    func startVariables(
        of own: EtcdMember? = nil, beside members: [EtcdMember], _ bindings: [UInt64: EtcdBinding]
    ) -> [String] {
        let node = folder.mark.identity.node
        // etcd takes all URLs with one name for one member.
        var cluster = EtcdView.seats(members, bindings).flatMap { seat, member -> [String] in
            let other = seat == node ? member.nameByID : seat
            return member.peers.map { "\(member.id == own?.id ? node : other)=\($0)" }
        }
        if own == nil { cluster.append("\(node)=\(options.peer)") }
        return [
            "MUSTER_ETCD_NAME=\(node)", "MUSTER_ETCD_CLIENT_URL=\(options.endpoint)",
            "MUSTER_ETCD_PEER_URL=\(options.peer)",
            "MUSTER_ETCD_INITIAL_CLUSTER=" + cluster.joined(separator: ","),
        ] + (options.listen.map { ["MUSTER_ETCD_LISTEN=\($0)"] } ?? [])
    }

    /// Why etcd could not listen for this URL; nil if it could.
    private func addressProblem(_ url: String, _ option: String) async -> NodeProblem? {
        guard let place = HTTPPlace(url), let port = UInt16(place.port) else { return nil }
        let host = options.listen ?? place.host
        let advice =
            options.listen == nil
            ? "correct \(option), or name the address of this machine with --etcd-listen"
            : "correct --etcd-listen"
        switch await ListenAddress(host: host, port: port, within: options.limit) {
        case .usable: return nil
        case .unknown:
            return NodeProblem(
                .addressWrong, kind: "hostUnknown", about: [host], "the name \(host) is not found",
                advice: advice)
        case .elsewhere:
            return NodeProblem(
                .addressWrong, kind: "hostElsewhere", about: [host], "\(host) is not this machine",
                advice: advice)
        case .taken:
            return NodeProblem(
                .wrongServer, kind: "addressTaken", about: [url],
                "another server or connection uses the address of \(option), \(url)",
                advice:
                    "if `ss -ltnp` shows a server there, stop it or correct \(option); otherwise wait a minute"
            )
        }
    }

    /// Why the agent cannot read the members, which a start needs; nil if the reason is in the
    /// cluster and passes, such as an election.
    private func accessProblem(_ failure: EtcdClient.Problem) -> NodeProblem? {
        var problem = problem(failure, "no other member can be asked")
        if problem.code == .serverSilent { return nil }
        if problem.code != .other { return problem }
        if case .refused = failure { return nil }
        problem.advice =
            "start the other members; if they run, check --etcd-other, --tls-certificate and --tls-key"
        return problem
    }
}
