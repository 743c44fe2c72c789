package import MusterFormat
internal import MusterValues

/// Which partitions of other managers does this manager read itself, and which are forwarded to it?
///
/// Any input partition may have inputs of its clusters. At first it reads them all. It leaves a partition to its
/// owner when an answer of that `Forwarder` joins on to what is read. Both ways give the same records with the
/// same offsets and times, so the rest of the loop does not know the difference.
///
/// ```
///              an answer joins on
///  read here ──────────────────────► forwarded
///      ▲                                 │
///      └─────────────────────────────────┘
///       an answer is missing or late, or this manager's partitions change
/// ```
///
/// So no manager depends on another: one that is dead or slow only costs the others more reading.
package struct Subscriber: Sendable {
    /// Nil while the manager has all partitions or none.
    package private(set) var subscription: Subscription?
    /// The partitions of the journal whose inputs come in answers.
    package private(set) var forwarded: Set<Int32> = []
    /// The shortest lease of the manager's clusters. An answer may take a quarter of it.
    var lease = DefaultTimes.lease

    private let secret: UInt64?
    private var renewalCount: UInt64 = 0
    /// Until when each source is read here, in monotonic time.
    private var distrustedUntil: [Int32: Duration] = [:]

    /// A slow owner must not make the reader start and stop all the time.
    private static let distrust = Duration.seconds(10)

    /// - Parameter secret: see `ManagerSettings.forwardingSecret`.
    package init(secret: UInt64?) { self.secret = secret }

    /// Makes all earlier answers void, because they were for other partitions.
    ///
    /// - Parameter partitions: empty if the manager needs nothing from others.
    /// - Returns: the sources that have to be read here again.
    package mutating func renew(for partitions: [Int32]) -> [Int32] {
        renewalCount += 1
        subscription = secret.flatMap {
            let secret = Identifier(high: $0, low: renewalCount)
            return partitions.isEmpty ? nil : Subscription(secret: secret, partitions: partitions)
        }
        return exchange(&forwarded, with: []).sorted()
    }

    /// - Returns: whether reading the source here can stop.
    package mutating func rely(on source: Int32, now: Duration) -> Bool {
        now >= distrustedUntil[source] ?? now && forwarded.insert(source).inserted
    }

    /// - Returns: whether the source has to be read here again.
    package mutating func distrust(_ source: Int32, now: Duration) -> Bool {
        guard forwarded.remove(source) != nil else { return false }
        distrustedUntil[source] = now + Self.distrust
        return true
    }
}
