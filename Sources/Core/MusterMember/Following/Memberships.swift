internal import MusterLog

/// The current membership of a cluster, and each new one.
///
/// Each iterator reads the log separately. A slow program gets the newest membership and skips
/// older ones.
public struct Memberships: AsyncSequence, Sendable {
    /// The type of the elements.
    public typealias Element = Membership
    /// Begins to follow, once for each iteration.
    package typealias Source = @Sendable () async throws -> any MembershipFollower
    private let follow: Source

    package init(_ follow: @escaping Source) { self.follow = follow }

    /// Creates an iterator with its own position in the log.
    public func makeAsyncIterator() -> Iterator { Iterator(follow) }

    /// Follows the log.
    public struct Iterator: AsyncIteratorProtocol {
        private let follow: Source
        private var follower: (any MembershipFollower)?
        private var shown: Membership?

        init(_ follow: @escaping Source) { self.follow = follow }

        /// Waits for the next membership. The first one is the current one.
        ///
        /// - Returns: nil if the task was cancelled.
        /// - Throws: `ClientError`, which ends the sequence.
        public mutating func next() async throws -> Membership? {
            while let follower = try await nextReading() {
                guard follower.isWhole else { continue }
                let membership = follower.membership
                if shown?.isLike(membership) == true { continue }
                shown = membership
                return membership
            }
            return nil
        }

        /// The follower after it has read on, perhaps without news; nil if the task was cancelled.
        package mutating func nextReading() async throws -> (any MembershipFollower)? {
            do {
                return try await ClientError.translatingLog { try await readOn() }
            } catch is CancellationError {
                follower = nil
                return nil
            }
        }

        private mutating func readOn() async throws -> any MembershipFollower {
            guard let follower else { return try await begin() }
            do {
                try await follower.readOn()
                return follower
            } catch LogError.replaced, LogError.offsetOutOfRange {
                return try await begin()
            }
        }

        /// Waits until the log answers for the first time.
        private mutating func begin() async throws -> any MembershipFollower {
            let begun = try await LogError.waitingOut { [follow] in try await follow() }
            follower = begun
            return begun
        }
    }
}

/// Keeps the membership of one cluster up to date. Used by one task at a time.
package protocol MembershipFollower: AnyObject {
    /// The membership as far as it was read.
    var membership: Membership { get }

    /// False while that is only a part of what a manager has decided at once.
    var isWhole: Bool { get }

    /// Waits for some seconds, or until something was read.
    func readOn() async throws
}

extension MembershipFollower {
    package var isWhole: Bool { true }
}
