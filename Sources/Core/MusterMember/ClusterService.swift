/// What a service does for Muster. `LocalNode` calls these methods, and does everything else.
///
/// ```swift
/// actor Cache: ClusterService {
///     private var entries: [String: String]?
///
///     var hasData: Bool { entries != nil }
///     func copy(from source: CopySource) async throws { entries = try await download(source.address) }
///     func membersChanged(to membership: Membership) { replicate(to: membership.members) }
///     func stop() { closeConnections() }
/// }
/// ```
///
/// Different methods can run at the same time. Each has to end soon after its task is cancelled.
/// A store with Raft groups conforms to `RaftStore` of `MusterClient`.
public protocol ClusterService: Sendable {
    /// Whether the node has its store, even an empty one. It is asked every two seconds.
    ///
    /// If this turns false, the node has lost its data and gets a new copy. If it is true on a newcomer, only a
    /// request overwrites that data. Throw if you cannot tell.
    var hasData: Bool { get async throws }

    /// Optional: downloads the data of a member to a place where it is not in use, and does not count for `hasData`.
    ///
    /// `copy` follows, unless the node has got other data meanwhile. It then only has to put the download in place.
    func fetch(from source: CopySource) async throws

    /// Replaces the node's data with that of a member. After an error, Muster orders another copy.
    func copy(from source: CopySource) async throws

    /// Tells the present membership, and each later one. Calls do not overlap, and may combine changes.
    func membersChanged(to membership: Membership) async

    /// Stops serving, because the node was removed or `LocalNode.run` ends. It must keep the data, and a second
    /// call must do no harm. A removed node may be added again later.
    func stop() async throws
}

extension ClusterService {
    /// Leaves all the work to `copy`.
    public func fetch(from source: CopySource) async throws {}
}

/// The member from which a node copies its data.
public struct CopySource: Sendable {
    /// The member's name.
    public let node: String
    /// The member's address; empty if it has announced none.
    public let address: String
    /// The Raft group to copy. It is `data` for a service without groups.
    public let group: String
    private let progress: @Sendable (UInt64, UInt64?) -> Void

    package init(
        node: String, address: String, group: String,
        progress: @escaping @Sendable (UInt64, UInt64?) -> Void
    ) {
        self.node = node
        self.address = address
        self.group = group
        self.progress = progress
    }

    /// Shows Muster that a long copy makes progress.
    public func report(bytes: UInt64, of total: UInt64? = nil) { progress(bytes, total) }
}

/// Throw it if a command has certainly changed nothing. After any other error the outcome is unknown, so
/// Muster observes the group before it goes on.
public struct CommandRefusal: Error, Hashable, Sendable {
    /// For `muster why`.
    public var reason: String
    /// Whether another attempt may succeed.
    public var isRetryable: Bool

    /// A refusal, which Muster retries by default.
    public init(_ reason: String, isRetryable: Bool = true) {
        self.reason = reason
        self.isRetryable = isRetryable
    }
}
