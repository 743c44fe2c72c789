internal import MusterJournal
package import MusterLog
internal import MusterLogChoice
package import MusterModel
package import MusterRuntime
internal import MusterState
internal import MusterWire

/// A cluster on a log, for services and tools.
///
/// ```swift
/// let orders = try await Cluster("orders", log: "kafka://broker:9092/muster")
/// try await orders.withLease(of: Node("n1", data: "/var/lib/orders")) { lease in
///     try lease.report([GroupReport("g1", .follower, term: 7, leader: "n2", applied: 88_120)])
///     for try await membership in orders.memberships() {
///         print(membership)
///     }
/// }
/// await orders.close()
/// ```
///
/// May be used from any task. Every method throws `ClientError`, or `CancellationError` if its task
/// was cancelled.
public struct Cluster: Sendable {
    /// The cluster's name.
    public var name: String { id.text }
    let feed: MemberFeed

    var id: ClusterID { feed.id }
    var log: any EventLog { feed.log }
    var readers: ReaderPool { feed.readers }
    var logger: Logger { feed.logger }

    /// Opens an existing log. Close the cluster when done.
    ///
    /// The cluster need not exist. It is created by the first message about it.
    ///
    /// - Parameter url: `kafka://HOST:PORT[,HOST:PORT]/PREFIX` (librdkafka's properties in the
    ///   environment, as `MUSTER_KAFKA_…`), `sqlite:PATH`, or `https://HOST:PORT` (with the file
    ///   that `MUSTER_CREDENTIAL` names).
    /// - Throws: `ClientError`: `invalid` for an invalid name, or an error of the log.
    public init(_ name: String, log url: String) async throws {
        try await self.init(name, log: url, credential: nil)
    }

    /// The same with the file of `muster token create`, for a log over HTTPS.
    public init(_ name: String, log url: String, credential: String?) async throws {
        self.init(try await MemberFeed(name, log: url, for: .publish, credential: credential))
    }

    /// A cluster on an open log, which `close` closes.
    package init(_ id: ClusterID, log: any EventLog, logger: Logger) {
        self.init(MemberFeed(id, log: log, logger: logger))
    }

    init(_ feed: MemberFeed) { self.feed = feed }

    /// Completes all appends and closes the log. Later calls fail.
    public func close() async { await feed.close() }

    /// The current membership.
    public func membership() async throws -> Membership {
        try await ClientError.translating { try await follow().membership }
    }

    /// Reads the journal, or the members view if a server allows no more.
    func follow() async throws -> any MembershipFollower {
        do {
            return try await ClusterFollower(id, log, readers)
        } catch LogError.permission where log.generation != nil {
            return try await ViewFollower<AnyNodeRecord>(feed)
        } catch {
            throw ClientError.translated(ifOfJournal: error)
        }
    }

    /// The current membership, and each new one.
    ///
    /// Several changes may be combined. The sequence ends only with its task. It waits while the
    /// log does not answer.
    public func memberships() -> Memberships { Memberships { try await follow() } }

    /// Reports as an observer that a node answers. This counts as a sign of life only.
    ///
    /// - Parameters:
    /// - observer: the observer's name.
    /// - reason: the observation, for readers of the journal.
    public func reportUp(
        _ node: String, by observer: String, because reason: String = "it answers"
    ) async throws {
        let opinion = try Self.opinion(node, observer, reason)
        try await append(.fact(.nodeReportedUp(opinion)), id: Self.random())
    }

    /// Reports as an observer that a node does not answer. At most, the node becomes suspect.
    public func reportDown(
        _ node: String, by observer: String, because reason: String
    ) async throws {
        let opinion = try Self.opinion(node, observer, reason)
        try await append(.fact(.nodeReportedDown(opinion)), id: Self.random())
    }

    private static func opinion(
        _ node: String, _ observer: String, _ reason: String
    ) throws(ClientError) -> NodeOpinion {
        NodeOpinion(
            node: try ClientError.name(node, "node"),
            observer: try ClientError.name(observer, "observer"), reason: reason)
    }

    /// Appends a message to the cluster's partition and waits until it is stored.
    func append(
        _ content: InputMessage.Content, id eventID: String, correlation: String? = nil
    ) async throws {
        try await ClientError.translating {
            guard let partition = try await log.partition(of: id) else {
                throw ProjectionError.empty(log: log.url)
            }
            let origin = EventOrigin(
                id: eventID, source: "/muster/client",
                time: Timestamp(milliseconds: SystemClock.wallMilliseconds()),
                correlation: correlation)
            let record = NewRecord(
                InputMessage(id, content).outgoing(origin), partition)
            // Managers do not read larger messages.
            guard record.bytes <= CloudEvent.inputBytesMax else {
                throw ClientError.invalid(
                    "what is said has \(record.bytes) bytes, and at most "
                        + "\(CloudEvent.inputBytesMax) are read: say less, for instance as the "
                        + "reason")
            }
            _ = try await log.append(record)
        }
    }

    static func random() -> String { "\(Identifier.fresh())" }
}
