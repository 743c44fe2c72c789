/// The members of a list that should get traffic.
///
/// These are the ready members. But if most members fall silent at once, the likelier fault is on their way to
/// Muster. The silent ones then stay, so that this fault takes no service down. Those that have said that they
/// are down, have left or are drained never stay.
public struct Endpoints: Hashable, Sendable {
    /// One member.
    public struct Endpoint: Hashable, Sendable {
        /// The node's name.
        public let node: String
        /// Its address, as it has stated it; may be empty, like `zone`.
        public let address: String
        /// Its failure domain.
        public let zone: String
        /// Its labels.
        public let labels: [String: String]
        /// Whether it is here although its heartbeats are missing.
        public let isSilent: Bool
    }

    /// The name of the list.
    public let cluster: String
    /// The version of the list. It counts additions and removals, not changes of readiness.
    public let version: UInt64
    /// False as long as the log has no node of this list.
    public let isKnown: Bool
    /// Whether most members of the whole list are silent, and stay for that reason.
    public let keepsSilentMembers: Bool
    /// By name.
    public let members: [Endpoint]

    /// - Parameter labels: what each of them must have.
    public init(_ membership: Membership, where labels: [String: String] = [:]) {
        let nodes = membership.nodes
        let keepsSilent =
            membership.hasOutage
            && nodes.count(where: \.isOnlySilent) > nodes.count(where: \.isReady)
        (cluster, version) = (membership.cluster, membership.version)
        (isKnown, keepsSilentMembers) = (!nodes.isEmpty, keepsSilent)
        members = nodes.compactMap { node in
            guard node.isReady || node.isOnlySilent && keepsSilent,
                labels.allSatisfy({ node.labels[$0.key] == $0.value })
            else { return nil }
            return Endpoint(
                node: node.name, address: node.address, zone: node.zone, labels: node.labels,
                isSilent: node.isOnlySilent)
        }
    }
}

/// The current `Endpoints` of a list, and each new value. A slow program gets the newest one.
public struct EndpointLists: AsyncSequence, Sendable {
    let memberships: Memberships
    let labels: [String: String]

    /// Creates an iterator with its own position in the log.
    public func makeAsyncIterator() -> Iterator {
        Iterator(memberships: memberships.makeAsyncIterator(), labels: labels)
    }

    /// Follows the log.
    public struct Iterator: AsyncIteratorProtocol {
        fileprivate var memberships: Memberships.Iterator
        fileprivate let labels: [String: String]
        fileprivate var shown: Endpoints?

        /// Waits for the next value. The first one is the current one.
        ///
        /// - Returns: nil if the task was cancelled.
        /// - Throws: `ClientError`, which ends the sequence.
        public mutating func next() async throws -> Endpoints? {
            while let membership = try await memberships.next() {
                let endpoints = Endpoints(membership, where: labels)
                // A topic that was created again is empty until a manager has filled it.
                if endpoints == shown || !endpoints.isKnown && shown != nil { continue }
                shown = endpoints
                return endpoints
            }
            return nil
        }
    }
}
