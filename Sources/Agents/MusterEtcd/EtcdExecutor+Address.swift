internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

extension EtcdExecutor {
    /// Corrects etcd's member list if this member has moved. The other members reach it by that
    /// list, and etcd itself never updates the address in it. An entry that somebody has changed stays.
    func correctPeer(_ view: inout EtcdView, by source: String) async {
        guard let me = view.me else { return }
        switch await correction(
            of: me, among: view.members, hasLeader: view.own.leader != 0, by: source)
        {
        case .made(let remark): view.remarks.append(remark)
        case .impossible(let problem): view.problems.append(problem)
        case nil: break
        }
    }

    /// The same through another member, for a server that does not answer. If it has swapped its address
    /// with the leader, each looks for the other at its own address, and it never gets ready.
    func correctPeerOfSilentServer(_ seen: inout NodeObservation) async {
        // The server's own list usually shows that it has not moved.
        let name = folder.mark.identity.node.text
        let listed = try? await client.peerURLs(of: name, knownAt: options.peer)
        guard let listed, !listed.contains(options.peer) else { return }
        // Without a majority, nobody can correct anything.
        guard let (members, _, source) = try? await askNeighbours(),
            let me = members.first(where: { $0.hex == folder.mark.member })
        else { return }
        switch await correction(of: me, among: members, hasLeader: true, by: source) {
        case .made(let remark): seen.remarks.append(remark)
        case .impossible(let problem): seen.problems = [problem]
        case nil: break
        }
    }

    private enum Correction {
        case made(remark: String)
        case impossible(NodeProblem)
    }

    /// Nil if the list may be right.
    private func correction(
        of me: EtcdMember, among members: [EtcdMember], hasLeader: Bool, by source: String
    ) async -> Correction? {
        if await mayLeadHere(me, among: members) { return nil }
        let old = me.peers.joined(separator: " ")
        guard await isListening(options.peer) else {
            return .impossible(
                wrongAddress(
                    "etcd's list has the address \(old) for this member, but the member listens "
                        + "neither there nor at \(options.peer)", advice: "correct --etcd-peer"))
        }
        if !hasLeader {
            return .impossible(
                wrongAddress(
                    "etcd's list has the address \(old) for this member, but the member listens at "
                        + "\(options.peer); the list can be corrected only while etcd has a leader",
                    advice: "give most members their old addresses, or start a new cluster from "
                        + "one member"))
        }
        if me.isLearner {
            // Before 3.5.31 and 3.6.12, etcd's list then has a voter that Raft does not count, and
            // that cannot be promoted.
            return .impossible(
                wrongAddress(
                    "etcd's list has the address \(old) for this learner, but the learner listens "
                        + "at \(options.peer), and the address of a learner is not corrected",
                    advice: "remove the node and add it again"))
        }
        guard KnownAddress(in: folder.path).hasMoved(to: options.peer, listed: me.peers) else {
            return .impossible(
                wrongAddress(
                    "etcd's list has the address \(old) for this member, but the member listens at "
                        + "\(options.peer)",
                    advice:
                        "start the server and its agent with the address in the list, or change "
                        + "the list with `etcdctl member update`"))
        }
        return await correctList(me, from: old, by: source)
    }

    /// Whether the member's entry in the list may lead to this machine.
    private func mayLeadHere(_ me: EtcdMember, among members: [EtcdMember]) async -> Bool {
        if state.withLock({ $0.goodPeers == me.peers }) { return true }
        if me.peers.contains(options.peer) {
            await accept(me.peers)
            return true
        }
        let others = members.filter { $0.id != me.id }
        for peer in me.peers {
            guard await isListening(peer) else { continue }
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

    /// Notes that these URLs in the list lead to the server.
    private func accept(_ listed: [String]) async {
        state.withLock { $0.goodPeers = listed }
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
        return wrongAddress(
            "etcd at \(options.peer) looks for its members at the addresses "
                + "\(listed.joined(separator: " ")), and nobody is at \(gone.joined(separator: " "))",
            advice: "give most members their old addresses, or start a new cluster from one member")
    }

    private func correctList(_ me: EtcdMember, from old: String, by source: String) async
        -> Correction
    {
        do throws(EtcdClient.Problem) {
            let new = try await move(me.id, by: source)
            await accept([new])
            return .made(
                remark:
                    "the address of this member in etcd's list was corrected from \(old) to \(new)")
        } catch {
            return .impossible(
                wrongAddress(
                    "etcd's list has the wrong address \(old) for this member, and it could not be "
                        + "corrected: \(error)",
                    advice: "correct it with `etcdctl member update`"))
        }
    }

    private func wrongAddress(_ text: String, advice: String) -> NodeProblem {
        NodeProblem(.addressWrong, group: options.group, text, advice: advice)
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
