internal import MusterModel
internal import MusterWire

/// Asks the brokers about the sides of a partition, and keeps `SplitMemory` up to date.
struct SplitWatch {
    let own: NodeID
    let memory: SplitMemory
    let client: BrokerClient
    let clientOfPeer: @Sendable (NodeID) -> BrokerClient

    /// Compares the broker's metadata with that of the others, if that is due.
    func split(of sight: BrokerSight, among roster: SortedMap<NodeID, MemberRecord>) async
        -> MetadataSplit?
    {
        let isSuspected = sight.maySplit(seenBy: own) || memory.suspectsSplit
        let compares = isSuspected || memory.beginsRoutineComparison(at: RabbitExecutor.now)
        do throws(ErlangProblem) {
            let split =
                compares ? try await client.split(among: roster, patience: .seconds(2)) : nil
            // A broker that is merely slow raises no suspicion.
            if let split, isSuspected || split.hasOtherSide {
                await remember(split)
            } else {
                memory.remember(shared: sight.ownQueues)
            }
        } catch {
            // The check before a restart asks again, and refuses if it gets no answer.
            memory.noteFailedComparison()
        }
        return memory.lastSplit
    }

    func remember(_ split: MetadataSplit?) async {
        let side = split?.losses.isEmpty == false ? split?.side ?? [] : []
        memory.remember(split, peers: await peers(among: side))
    }

    /// The problem of a broker that does not work, with advice that deletes none of its queues.
    func guarding(_ problem: NodeProblem) async -> NodeProblem {
        let noted = memory.peers
        let unchanged = await peers(among: noted.map(\.node)).filter(noted.contains)
        return memory.guarding(problem, peers: unchanged.map(\.node))
    }

    private func peers(among brokers: [NodeID]) async -> [SplitMemory.Peer] {
        var peers: [SplitMemory.Peer] = []
        for node in brokers where node != own {
            // Nobody can rely on a broker that does not answer.
            guard let start = try? await clientOfPeer(node).start() else { continue }
            peers.append(SplitMemory.Peer(node: node, start: start))
        }
        return peers
    }
}
