internal import MusterWire
internal import Synchronization

/// Who must answer at the URL of the node's own server. A load balancer leads to different members
/// in turn, so each answer is checked.
struct OwnServer: Sendable {
    /// Empty while nothing is checked.
    var url = ""
    /// The proved member; nil while no server has proved that it belongs to the node.
    var member: UInt64?
    /// The last other member that answered there, and when.
    fileprivate var stray: (member: UInt64, at: ContinuousClock.Instant)?

    /// So long after such an answer the URL proves nothing, because the next one may be wrong too.
    fileprivate static let memory: Duration = .seconds(30)
}

extension EtcdClient {
    /// From now on, only this member may answer at the URL, or none if it is nil.
    func expect(_ member: UInt64?, at url: String) {
        own.withLock { ($0.url, $0.member) = (url, member) }
    }

    /// Notes that the URL has led to a server of another node.
    func noteStray(_ member: UInt64) { own.withLock { $0.stray = (member, .now) } }

    /// - Throws: an error if the URL has led to another member recently.
    func checkSteadiness() throws(Problem) {
        let own = own.withLock { $0 }
        guard let stray = own.stray, let member = own.member, stray.member != member,
            .now - stray.at < OwnServer.memory
        else { return }
        throw Self.several(own.url, member, stray.member)
    }

    /// - Parameter source: the member that answered; nil if the answer does not say it.
    /// - Throws: an error if the URL is that of the node's own server, and another member answered.
    func check(_ source: UInt64?, at url: String) throws(Problem) {
        let own = own.withLock { $0 }
        guard let source, own.url == url, own.member != source else { return }
        guard let member = own.member else {
            throw .garbled("the server at \(url) has not proved yet that it belongs to this node")
        }
        noteStray(source)
        throw Self.several(url, member, source)
    }

    private static func several(_ url: String, _ own: UInt64, _ other: UInt64) -> Problem {
        .wrongServer(
            "\(url) leads to several members in turn: \(String(own, radix: 16)) and "
                + "\(String(other, radix: 16)) answered",
            advice: "correct --etcd: it needs the URL of this node's own server, not that of a "
                + "load balancer")
    }

    /// The member that wrote an answer; nil if it has no such header.
    static func source(_ object: inout JSONObject) throws(JSONReadError) -> UInt64? {
        guard var header = try object.member("header")?.object() else { return nil }
        return try header.member("member_id")?.integer()
    }

    /// Checks that metrics are of the node's own server.
    func check(metrics: String, at url: String) throws(Problem) {
        let name = "\netcd_server_id{server_id=\""
        guard let start = metrics.firstRange(of: name)?.upperBound,
            let source = UInt64(metrics[start...].prefix { $0 != "\"" }, radix: 16)
        else { return }
        try check(source, at: url)
        guard let member = own.withLock({ $0.member }), source != member else { return }
        throw .wrongServer(
            "the metrics at \(url) are of the member \(String(source, radix: 16)), and this node's "
                + "is \(String(member, radix: 16))", advice: "correct --etcd-metrics")
    }
}
