internal import MusterModel
internal import MusterWire

// Keeps `SplitMemory` up to date, and turns it into advice.

extension RabbitExecutor {
    /// Compares the broker's metadata with that of the others, if that is due.
    func split(of sight: BrokerSight, among roster: SortedMap<NodeID, MemberRecord>) async
        -> MetadataSplit?
    {
        let isSuspected = sight.maySplit(seenBy: options.node) || splitMemory.suspectsSplit
        let compares = isSuspected || splitMemory.beginsRoutineComparison(at: Self.now)
        do throws(ErlangProblem) {
            let split =
                compares ? try await client.split(among: roster, patience: .seconds(2)) : nil
            // A broker that is merely slow raises no suspicion.
            if let split, isSuspected || split.hasOtherSide {
                await remember(split)
            } else {
                splitMemory.remember(shared: sight.ownQueues)
            }
        } catch {
            // The check before a restart asks again, and refuses if it gets no answer.
            splitMemory.noteFailedComparison()
        }
        return splitMemory.lastSplit
    }

    func remember(_ split: MetadataSplit?) async {
        let side = split?.losses.isEmpty == false ? split?.side ?? [] : []
        splitMemory.remember(split, peers: await peers(among: side))
    }

    /// The problem of a broker that does not work, with advice that deletes none of its queues.
    func guarding(_ problem: NodeProblem) async -> NodeProblem {
        let noted = splitMemory.peers
        let unchanged = await peers(among: noted.map(\.node)).filter(noted.contains)
        return splitMemory.guarding(problem, peers: unchanged.map(\.node))
    }

    private func peers(among brokers: [NodeID]) async -> [SplitMemory.Peer] {
        var peers: [SplitMemory.Peer] = []
        for node in brokers where node != options.node {
            // Nobody can rely on a broker that does not answer.
            guard let start = try? await client(of: node).start() else { continue }
            peers.append(SplitMemory.Peer(node: node, start: start))
        }
        return peers
    }
}
