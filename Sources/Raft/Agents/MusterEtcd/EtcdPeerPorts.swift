internal import MusterAgent
internal import Synchronization

/// Does the network keep this machine from the peer ports of the other members?
///
/// A new member asks its peers for the cluster, and ends if it reaches none. That looks like any other stopped
/// server. The check runs only while the node's own server does not.
final class EtcdPeerPorts: Sendable {
    private let check = BackgroundCheck()
    /// One of the peer URLs if the last check reached none, although the cluster works.
    private let closed = Mutex<String?>(nil)

    /// The result of the last check; nil if a peer was reached, or if the cluster did not answer.
    var closedURL: String? { closed.withLock { $0 } }

    /// - Parameter peers: the peer URLs of the other members; empty if no working member answers.
    func checkIfDue(limit: Duration, peers: @escaping @Sendable () async -> [String]) {
        check.beginIfDue { [self] in
            let urls = await peers().sorted()
            for url in urls where await Self.connects(to: url, limit: limit) { return reset() }
            closed.withLock { $0 = urls.first }
        }
    }

    func reset() { closed.withLock { $0 = nil } }

    private static func connects(to url: String, limit: Duration) async -> Bool {
        guard let place = HTTPPlace(url).flatMap({ HTTPPlace("tcp://" + $0.authority) }) else {
            return false
        }
        // A firewall may refuse or drop the connection, so the kind of failure tells nothing.
        return (try? await HTTPExchange(place: place, limit: limit).run()) != nil
    }
}
