package import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

extension EtcdExecutor {
    /// The problem if etcd's member list does not lead to this member. The other members reach it by that
    /// list, and etcd itself never updates the address in it.
    func problemOfAddress(in probe: EtcdProbe) async -> NodeProblem? {
        guard let me = probe.members.first(where: { $0.id == probe.own.member }) else { return nil }
        return await addressProblem(of: me, among: probe.members, hasLeader: probe.own.leader != 0)
    }

    /// The same through another member, for a server that does not answer. If it has swapped its address
    /// with the leader, each looks for the other at its own address, and it never gets ready.
    func checkPeerOfSilentServer(_ seen: inout NodeObservation) async {
        // The server's own list usually shows that it has not moved.
        let name = folder.mark.identity.node.text
        let listed = try? await client.peerURLs(of: name, knownAt: options.peer)
        guard let listed, !listed.contains(options.peer) else { return }
        // Without a majority, nobody can correct anything.
        guard let members = try? await askNeighbours().members,
            let me = members.first(where: { $0.hex == folder.mark.member }),
            let problem = await addressProblem(of: me, among: members, hasLeader: true)
        else { return }
        seen.problems = [problem]
    }

    /// As `Executor` has it. The list is read again from a majority, because somebody may have changed it.
    package func updateAddress(overwrites: Bool) async -> CommandOutcome {
        let asked: Neighbours
        do throws(EtcdClient.Problem) {
            asked = try await askAnyMember()
        } catch {
            return .failed(.failed, "etcd's list cannot be read: \(error)")
        }
        guard let me = asked.members.first(where: { $0.hex == folder.mark.member }) else {
            return .failed(.rejected, retryable: false, "etcd's list does not have this member")
        }
        guard let problem = await addressProblem(of: me, among: asked.members, hasLeader: true)
        else {
            return .succeeded(detail: "the list leads to this member already")
        }
        guard let change = problem.addressChange, overwrites || change == .server else {
            return .failed(.preconditionFailed, problem.text)
        }
        do throws(EtcdClient.Problem) {
            let new = try await move(me.id, by: asked.source)
            await accept([new])
            return .succeeded(
                detail:
                    "the address in etcd's list was corrected from \(me.peers.joined(separator: " ")) to \(new)"
            )
        } catch {
            return .failed(.failed, "\(error)")
        }
    }

    /// The members from this server, if it answers, or else from another one.
    private func askAnyMember() async throws(EtcdClient.Problem) -> Neighbours {
        // The others may have a majority without it.
        if let own = try? await ask(options.endpoint) { return own }
        return try await askNeighbours()
    }

    /// Nil if the list may be right.
    private func addressProblem(of me: EtcdMember, among members: [EtcdMember], hasLeader: Bool)
        async
        -> NodeProblem?
    {
        if await mayLeadHere(me, among: members) { return nil }
        let listed = "etcd's list has the address \(me.peers.joined(separator: " "))"
        guard await isListening(options.peer) else {
            return wrongAddress(
                "listensNowhere",
                "\(listed) for this member, but the member listens neither there nor at \(options.peer)",
                advice: "correct --etcd-peer")
        }
        let text = "\(listed) for this member, but the member listens at \(options.peer)"
        if !hasLeader {
            return wrongAddress(
                "misaddressedWithoutLeader",
                text + "; the list can be corrected only while etcd has a leader",
                advice:
                    Self.adviceWithoutLeader)
        }
        if me.isLearner {
            // Before 3.5.31 and 3.6.12, etcd's list then has a voter that Raft does not count, and
            // that cannot be promoted.
            return wrongAddress(
                "misaddressedLearner",
                "\(listed) for this learner, but the learner listens at \(options.peer), and the address "
                    + "of a learner is not corrected",
                advice:
                    "remove the node and add it again; do not use `etcdctl member update`, after which a learner can never vote"
            )
        }
        let hasMoved = KnownAddress(in: folder.path).hasMoved(to: options.peer, listed: me.peers)
        var problem = wrongAddress(
            "misaddressed",
            text,
            advice: hasMoved
                ? "the server has moved, and `etcdctl member update` corrects the list"
                : "start the server and its agent with the address in the list, or change the list with "
                    + "`etcdctl member update`")
        problem.addressChange = hasMoved ? .server : .list
        return problem
    }

    /// Whether the member's entry in the list may lead to this machine.
    private func mayLeadHere(_ me: EtcdMember, among members: [EtcdMember]) async -> Bool {
        if memory.withLock({ $0.goodPeers == me.peers }) { return true }
        if me.peers.contains(options.peer) {
            await accept(me.peers)
            return true
        }
        let others = members.filter { $0.id != me.id }
        for peer in me.peers {
            guard await isListening(peer), await mayServePeers(at: peer, of: me) else { continue }
            switch await machine(of: peer, others) {
            // The list has the same place in another form, for example by name.
            case .own:
                await accept(me.peers)
                return true
            case .another: continue
            // Perhaps another address of this machine, or of a member that has just moved there.
            case .unknown: return true
            }
        }
        return false
    }

    /// Whether the port of a listed URL may carry Raft's traffic. A port other than the server's own may
    /// be forwarded to it, but it may also be the port for clients, or that of another program.
    private func mayServePeers(at url: String, of me: EtcdMember) async -> Bool {
        let port = HTTPPlace(url)?.port
        if port == HTTPPlace(options.peer)?.port { return true }
        if await answersAsPeer(url) { return true }
        // The agent may have no certificate for the peer port. It can then only compare the ports.
        if await answersAsPeer(options.peer) { return false }
        return !(me.clients + [options.endpoint]).contains { HTTPPlace($0)?.port == port }
    }

    private func answersAsPeer(_ url: String) async -> Bool {
        // Any error means that the URL has not shown it.
        (try? await client.peerURLs(knownAt: url))?.isEmpty == false
    }

    /// Notes that these URLs in the list lead to the server.
    private func accept(_ listed: [String]) async {
        memory.withLock { $0.goodPeers = listed }
        // Without the file, a later move is only reported.
        try? await BlockingThread.run { [folder, own = options.peer] () throws(LocalProblem) in
            try KnownAddress(in: folder.path).store(own, listed: listed)
        }
    }

    /// Why a member that was started finds no others: its list has earlier addresses. Its peer URL
    /// answers also while it has no leader. Nil if they may be there.
    func movedAway() async -> NodeProblem? {
        // A server that does not answer there either says nothing.
        guard let listed = try? await client.peerURLs(knownAt: options.peer),
            !listed.contains(options.peer)
        else { return nil }
        var gone: [String] = []
        for peer in listed where await !isListening(peer) { gone.append(peer) }
        if gone.isEmpty { return nil }
        // All members that have moved say the same, so that they share a finding.
        return wrongAddress(
            "membersMoved",
            "etcd has another address than before. It looks for its members at their earlier addresses, "
                + "and nobody is at \(gone.sorted().joined(separator: " "))",
            advice: Self.adviceWithoutLeader)
    }

    private static let adviceWithoutLeader =
        "give it its old address back. If that is impossible for a majority, the cluster needs a forced recovery on only one member"

    private func wrongAddress(_ kind: ProblemKind, _ text: String, advice: String) -> NodeProblem {
        NodeProblem(.addressWrong, kind: kind, group: options.group, text, advice: advice)
    }

    /// Writes this member's address to etcd's list.
    ///
    /// Restarted containers may swap their addresses. etcd then refuses the new address, because
    /// the list still has it for another member. The same address in its IPv6 form is accepted.
    ///
    /// - Returns: the URL that is in the list now.
    private func move(_ id: UInt64, by source: String) async throws(EtcdClient.Problem) -> String {
        do throws(EtcdClient.Problem) {
            try await client.move(source, id, to: options.peer)
            return options.peer
        } catch {
            guard case .refused(_, let words) = error, words.contains("already exists"),
                let mapped = HTTPPlace(options.peer)?.mapped
            else { throw error }
            try await client.move(source, id, to: mapped)
            return mapped
        }
    }

    private func isListening(_ url: String) async -> Bool {
        // If no connection is possible, no server listens there.
        guard let place = HTTPPlace(url),
            let probe = try? Probe(node: folder.mark.identity.node, url: "tcp://" + place.authority)
        else { return false }
        return await probe.look(limit: options.limit / 2) == nil
    }

    private enum Machine { case own, another, unknown }

    /// Whose machine the URL leads to. The machines of other members are known by the client URLs
    /// that those announce at each start.
    private func machine(of url: String, _ others: [EtcdMember]) async -> Machine {
        let found = await addresses(of: [url])
        if await !found.isDisjoint(with: addresses(of: [options.peer])) { return .own }
        let theirs = await addresses(of: others.flatMap(\.clients))
        return found.isDisjoint(with: theirs) ? .unknown : .another
    }

    /// The addresses of the URLs' hosts; nothing for names that are not looked up in time.
    private func addresses(of urls: [String]) async -> Set<[UInt8]> {
        await HostAddresses.find(
            urls.compactMap { HTTPPlace($0)?.host }, within: options.limit / 2)
    }
}
