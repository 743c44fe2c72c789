internal import MusterAgent
package import MusterModel
internal import Synchronization

// Carries out what the last step of `BrokerMemory` has asked for.

extension RabbitExecutor {
    private static let pauseAfterFailure = Duration.seconds(60)
    /// Streams may need a removed broker only until they have elected a writer.
    private static let pauseForQueues = Duration.seconds(10)

    /// As `Executor` has it.
    package func annotate() async {
        let notes = memory.withLock { memory in
            defer { memory.notes = [] }
            return memory.notes
        }
        for note in notes { await write(note) }
    }

    /// Returns whether the note is written. Otherwise the next observation misses it again.
    @discardableResult
    func write(_ note: BrokerNote) async -> Bool {
        do throws(ErlangProblem) {
            switch note {
            case .disks(let edits): try await client.record(edits)
            case .newDisk(let edits):
                return try await client.record(edits, forNewDiskOf: options.node)
            case .endOfLosses: try await client.makeUpStreams(on: [])
            }
            return true
        } catch {
            return false
        }
    }

    /// As `Executor` has it.
    package func repair(_ announced: [NodeProblem]) async {
        for repair in memory.withLock({ $0.repairs })
        where announced.contains(where: repair.announcement.isSame) {
            switch repair.action {
            case .dismiss(let broker, let risks): await dismiss(broker, accepting: risks)
            // The next observation tries again.
            case .replaceReplicas(let takers): try? await client.makeUpStreams(on: takers)
            }
        }
    }

    private func dismiss(_ broker: NodeID, accepting risks: AcceptedRisks) async {
        var pause = Self.pauseAfterFailure
        do throws(ErlangProblem) {
            let queues = try await client.lastCopies(on: broker, returns: false)
            try await client.giveUp(queues.givenUp(by: risks))
            if case let harms = queues.harms(beyond: risks), !harms.isEmpty {
                // It stays in the cluster, and leaves only the streams that can do without it.
                _ = try? await client.forget(broker, isLost: false)
                pause = Self.pauseForQueues
                throw .failed("without it, \(harms.sentence)")
            }
            // If it still has members of quorum queues, the manager moves them first.
            _ = try await client.forget(broker, isLost: false)
        } catch {
            let retryAt = Self.now + pause
            memory.withLock { $0.departed.noteFailure(of: broker, "\(error)", retryAt: retryAt) }
        }
    }
}
