internal import MusterLog

/// The current membership of a cluster, and each new one.
///
/// Each iterator reads the log separately. A slow program gets the newest membership and skips
/// older ones.
public struct Memberships: AsyncSequence, Sendable {
    /// The type of the elements.
    public typealias Element = Membership
    private let cluster: Cluster

    init(_ cluster: Cluster) { self.cluster = cluster }

    /// Creates an iterator with its own position in the log.
    public func makeAsyncIterator() -> Iterator { Iterator(cluster) }

    /// Follows the journal.
    public struct Iterator: AsyncIteratorProtocol {
        private let cluster: Cluster
        private var follower: (any MembershipFollower)?
        private var shown: Membership?

        init(_ cluster: Cluster) { self.cluster = cluster }

        /// Waits for the next membership. The first one is the current one.
        ///
        /// - Returns: nil if the task was cancelled.
        /// - Throws: `ClientError`, which ends the sequence.
        public mutating func next() async throws -> Membership? {
            do {
                return try await ClientError.translating { try await find() }
            } catch is CancellationError {
                follower = nil
                return nil
            }
        }

        private mutating func find() async throws -> Membership {
            while true {
                let follower = try await begin()
                let membership = follower.membership
                if shown.map({ !$0.isLike(membership) }) ?? true {
                    shown = membership
                    return membership
                }
                do {
                    try await follower.readOn()
                } catch LogError.replaced {
                    self.follower = nil
                }
            }
        }

        /// Waits until the log answers for the first time.
        private mutating func begin() async throws -> any MembershipFollower {
            if let follower { return follower }
            var pause = Duration.milliseconds(100)
            while true {
                do {
                    let begun = try await cluster.follow()
                    follower = begun
                    return begun
                } catch let error as LogError where error.isTransient {
                    try await Task.sleep(for: pause)
                    pause = Swift.min(pause * 2, .seconds(5))
                }
            }
        }
    }
}

/// Keeps the membership of one cluster up to date. Used by one task at a time.
protocol MembershipFollower: AnyObject {
    /// The membership as far as it was read.
    var membership: Membership { get }

    /// Waits for some seconds, or until something was read.
    func readOn() async throws
}
