internal import Synchronization

/// Starts work on new partitions immediately and continues work on lost partitions for a short
/// time, so that their inputs do not wait until the next manager has taken over. Two managers may
/// work on one partition meanwhile. The order of the journal decides which one wins.
package final class HandOver: Sendable {
    private let length: Duration
    private let work: @Sendable (Set<Int32>) -> Void
    private let shares = Mutex(Shares())

    private struct Shares {
        /// The partitions that the group has assigned.
        var own: Set<Int32> = []
        /// The assigned partitions and those that are being handed over.
        var worked: Set<Int32> = []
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
            for await own in assignments {
                let isLosing = shares.withLock { shares in
                    shares.own = own
                    shares.worked.formUnion(own)
                    work(shares.worked)
                    return shares.worked != own
                }
                guard isLosing else { continue }
                tasks.addTask { [self] in
                    // Cancelled: the manager ends and releases all partitions in order.
                    guard (try? await Task.sleep(for: length)) != nil else { return }
                    letGo(unlessOtherThan: own)
                }
            }
        }
    }

    private func letGo(unlessOtherThan own: Set<Int32>) {
        shares.withLock { shares in
            // A later assignment starts its own time limit.
            guard shares.own == own, shares.worked != own else { return }
            shares.worked = own
            work(own)
        }
    }
}
