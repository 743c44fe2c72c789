internal import MusterListMessages
package import MusterLog
package import MusterLogChoice
package import MusterRuntime
package import MusterValues

/// The members of a list, from the topic `members` alone. So the credential of a node is enough.
///
/// ```swift
/// let web = try await MemberFeed("web", log: "kafka://broker:9092/muster")
/// for try await membership in web.memberships() {
///     print(membership.version, membership.members.map(\.address))
/// }
/// await web.close()
/// ```
///
/// May be used from any task. Errors are `ClientError` or `CancellationError`.
public struct MemberFeed: Sendable {
    package let id: ClusterID
    package let log: any EventLog
    package let readers: ReaderPool
    package let logger: Logger

    /// Opens an existing log for reading. The list need not exist yet. Close the feed when done.
    ///
    /// - Parameters:
    ///   - cluster: the name of the list.
    ///   - url: `kafka://HOST:PORT[,HOST:PORT]/PREFIX` (librdkafka's properties in the environment,
    ///     as `MUSTER_KAFKA_…`), `sqlite:PATH`, or `https://HOST:PORT`.
    ///   - credential: for HTTPS, the file of `muster token create`; nil: the one that `MUSTER_CREDENTIAL` names.
    public init(_ cluster: String, log url: String, credential: String? = nil) async throws {
        try await self.init(cluster, log: url, for: .read, credential: credential)
    }

    package init(
        _ cluster: String, log url: String, for access: LogChoice.Access, credential: String? = nil,
        logger: Logger = Logger(level: .warning)
    ) async throws {
        let id: ClusterID = try ClientError.name(cluster, "cluster")
        let log = try await ClientError.translatingLog {
            try await LogChoice.open(url, for: access, credential: credential)
        }
        self.init(id, log: log, logger: logger)
    }

    /// A feed on an open log, which `close` closes.
    ///
    /// - Parameter readers: those of another feed on that log; nil: new ones.
    package init(_ id: ClusterID, log: any EventLog, logger: Logger, readers: ReaderPool? = nil) {
        self.id = id
        self.log = log
        self.logger = logger
        self.readers = readers ?? ReaderPool(log)
    }

    /// The current membership.
    ///
    /// - Throws: `ClientError.unavailable` while the log does not answer, and `invalid` for a Raft cluster.
    public func membership() async throws -> Membership {
        try await ClientError.translatingLog {
            let follower = try await follow()
            try await follower.readUntilWhole(within: .seconds(10))
            return follower.membership
        }
    }

    /// The current membership, and each new one.
    ///
    /// Several changes may be combined. The sequence ends only with its task. It waits while the
    /// log does not answer.
    public func memberships() -> Memberships { Memberships { try await follow() } }

    /// The members that should get traffic now, and after each change. It is like `memberships`, and skips
    /// the changes that leave these members as they are.
    ///
    /// - Parameter labels: what each of them must have.
    public func endpoints(where labels: [String: String] = [:]) -> EndpointLists {
        EndpointLists(memberships: memberships(), labels: labels)
    }

    /// Closes the log. Later calls fail.
    public func close() async { await log.close() }

    private func follow() async throws -> ViewFollower<ListMemberRecord> {
        let follower = try await ViewFollower<ListMemberRecord>(self)
        if follower.isOfOtherKind {
            throw ClientError.invalid(
                "\(id) is a Raft cluster; `Cluster` of MusterClient follows those")
        }
        return follower
    }
}
