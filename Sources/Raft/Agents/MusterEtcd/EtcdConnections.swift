/// The members to which a server has a connection, according to its metrics.
///
/// All members keep connections to each other, but may miss that one is dead: see `EtcdFollowerLinks`.
struct EtcdConnections {
    private var connected: Set<UInt64> = []

    private static let metric = "etcd_network_active_peers{"
    private static let label = "Remote=\""

    /// Nil if the server tells nothing about its connections.
    ///
    /// - Parameter metrics: the text of `/metrics`.
    init?(metrics: String) {
        let lines = metrics.split(separator: "\n").filter { $0.hasPrefix(Self.metric) }
        if lines.isEmpty { return nil }
        for line in lines where !line.hasSuffix(" 0") {
            guard let start = line.firstRange(of: Self.label)?.upperBound,
                let id = UInt64(line[start...].prefix(while: \.isHexDigit), radix: 16)
            else { continue }
            connected.insert(id)
        }
    }

    func includes(_ member: EtcdMember) -> Bool { connected.contains(member.id) }
}
