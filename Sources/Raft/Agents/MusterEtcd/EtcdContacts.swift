/// When each peer last answered this server, derived from the number of bytes received from it.
///
/// The counter grows with every answer to a Raft heartbeat, also in an idle cluster. (The metric of
/// active peers shows connections and stays 1 for a peer that hangs.) The age is measured from the
/// last observation before the counter grew, so it is never too low.
struct EtcdContacts: Sendable {
    private var peers: [String: Peer] = [:]
    private var looked: Duration?

    private struct Peer {
        var bytes: String
        var at: Duration?
    }

    private static let metric = "etcd_network_peer_received_bytes_total{From=\""

    /// - Parameter metrics: the text of `/metrics`.
    mutating func look(_ metrics: String, now: Duration) {
        // Two probes may overtake each other.
        if let looked, now < looked { return }
        var seen: [String: Peer] = [:]
        for line in metrics.split(separator: "\n") where line.hasPrefix(Self.metric) {
            let rest = line.dropFirst(Self.metric.count)
            guard let quote = rest.firstIndex(of: "\""), let space = rest.lastIndex(of: " ") else {
                continue
            }
            let (id, bytes) = (String(rest[..<quote]), String(rest[rest.index(after: space)...]))
            let old = peers[id]
            let at = old.flatMap { $0.bytes == bytes ? $0.at : looked }
            seen[id] = Peer(bytes: bytes, at: at)
        }
        peers = seen
        looked = now
    }

    /// The longest possible time since the peer answered; nil if no answer was observed.
    func age(of id: String, now: Duration) -> Duration? {
        peers[id]?.at.map { max(.zero, now - $0) }
    }
}
