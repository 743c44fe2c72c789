internal import Synchronization

/// Starts work on new partitions immediately and continues work on lost partitions for a short
/// time, so that their inputs do not wait until the next manager has taken over. Two managers may
/// work on one partition meanwhile. The order of the journal decides whose decisions count.
package final class HandOver: Sendable {
    /// How long a manager's work continues after its partitions were released.
    static let usualLength = Duration.seconds(1)

    private let length: Duration
    private let work: @Sendable (Set<Int32>) -> Void
    private let partitions = Mutex(Partitions())

    private struct Partitions {
        /// The partitions that the group has assigned.
        var assigned: Set<Int32> = []
        /// The assigned partitions and those that are being handed over.
        var active: Set<Int32> = []
    }

    /// - Parameters:
    ///   - length: how long work on lost partitions continues.
    ///   - work: receives all partitions to work on, whenever they may have changed. Never called
    ///   by two threads at once.
    package init(length: Duration, work: @escaping @Sendable (Set<Int32>) -> Void) {
        self.length = length
        self.work = work
    }

    /// Follows the assignments until they end or the task is cancelled.
    package func follow(_ assignments: AsyncStream<Set<Int32>>) async {
        await withDiscardingTaskGroup { tasks in
            for await assigned in assignments {
                let isLosing = partitions.withLock { partitions in
                    partitions.assigned = assigned
                    partitions.active.formUnion(assigned)
                    work(partitions.active)
                    return partitions.active != assigned
                }
                guard isLosing else { continue }
                tasks.addTask { [self] in
                    // Cancelled: the manager ends and releases all partitions in order.
                    guard (try? await Task.sleep(for: length)) != nil else { return }
                    releaseRevokedPartitions(ifAssignmentIsStill: assigned)
                }
            }
        }
    }

    private func releaseRevokedPartitions(ifAssignmentIsStill assigned: Set<Int32>) {
        partitions.withLock { partitions in
            // A later assignment starts its own time limit.
            guard partitions.assigned == assigned, partitions.active != assigned else { return }
            partitions.active = assigned
            work(assigned)
        }
    }
}
