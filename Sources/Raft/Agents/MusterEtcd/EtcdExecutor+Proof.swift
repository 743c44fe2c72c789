internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

extension EtcdExecutor {
    /// Checks that the server that answered belongs to this node. Nothing is written before.
    ///
    /// - Throws: `wrongServer`, with both servers and the wrong option.
    func prove(_ own: EtcdStatus) async throws(EtcdClient.Problem) {
        let mark = folder.mark
        // Another cluster is asked for its members, and for nothing else.
        let isForeign = mark.engine.map { $0 != "\(own.cluster)" } ?? false
        let (members, bindings) = try await known(own, isForeign: isForeign)
        let data = await BlockingThread.run { [folder] in EtcdData(in: folder.path) }
        let owner = EtcdOwner(
            node: mark.identity.node, peer: options.peer, known: mark.member, data: data)
        var here = Set(members.filter { $0.peers.contains(options.peer) }.map(\.id))
        var verdict = owner.verdict(own, members, bindings, here: here)
        if verdict != .own {
            // The list may have this node's address in another form, for example by name.
            here = await membersHere(members)
            verdict = owner.verdict(own, members, bindings, here: here)
        }
        switch verdict {
        case .own: try client.checkSteadiness()
        case .another(let reason, let option):
            client.noteStray(own.member)
            throw .wrongServer(
                "the agent watches the wrong etcd, at \(options.endpoint): \(reason)",
                advice: "correct \(option) of this agent")
        case .unknown(let reason):
            throw .wrongServer(
                "the agent may watch the wrong etcd, at \(options.endpoint): \(reason)",
                advice: "correct --etcd of this agent, or --etcd-peer if that is wrong")
        }
        if isForeign || !members.contains(where: { $0.id == own.member }) { return }
        await note(own, mark, data)
    }

    /// The members and their bindings. A learner does not answer these requests, so others are
    /// asked. Without any answer, only the data on the disk can prove something.
    private func known(
        _ own: EtcdStatus, isForeign: Bool
    ) async throws(EtcdClient.Problem) -> (members: [EtcdMember], bindings: [UInt64: EtcdBinding]) {
        let members: [EtcdMember]
        do throws(EtcdClient.Problem) {
            members = try await client.memberList(options.endpoint)
        } catch {
            guard case .refused = error else { throw error }
            // Without neighbours, the disk decides.
            let known = isForeign ? nil : try? await askNeighbours()
            return (known?.members ?? [], known?.bindings ?? [:])
        }
        if isForeign { return (members, [:]) }
        // A user without the right to read the keys has other proofs.
        let found = try? await client.bindings(options.endpoint, options.prefix, of: members)
        return (members, found?.byID ?? [:])
    }

    /// The members whose peer URL leads to the same address and port as this node's.
    private func membersHere(_ members: [EtcdMember]) async -> Set<UInt64> {
        guard let place = HTTPPlace(options.peer) else { return [] }
        let limit = options.limit / 2
        let own = await HostAddresses.find([place.host], within: limit)
        var found: Set<UInt64> = []
        for member in members {
            let hosts = member.peers.compactMap(HTTPPlace.init).filter { $0.port == place.port }
            let theirs = await HostAddresses.find(hosts.map(\.host), within: limit)
            if !own.isDisjoint(with: theirs) { found.insert(member.id) }
        }
        return found
    }

    /// Corrects the member in `muster-node`, and notes where its data is. It may be another member
    /// than before if an earlier agent used the wrong server, or if a person added it again.
    private func note(_ own: EtcdStatus, _ mark: NodeFolder.Mark, _ data: EtcdData) async {
        var new = mark
        new.member = String(own.member, radix: 16)
        new.engine = "\(own.cluster)"
        let owner = EtcdData.Owner(cluster: own.cluster, member: own.member)
        new.hasData =
            data.owners.contains(owner) || mark.hasData && mark.member == new.member
        // If this fails, the next proof tries again.
        try? await BlockingThread.run { [folder, new] () throws(LocalProblem) in
            try data.place(inUseBy: owner)?.note(in: folder.path)
            if new != mark { try folder.correct(mark, to: new) }
        }
    }
}
