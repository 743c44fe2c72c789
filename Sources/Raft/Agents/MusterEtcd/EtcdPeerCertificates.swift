internal import MusterAgent
internal import MusterModel
internal import Synchronization

/// Would the members still accept the certificates that they present to each other?
///
/// etcd checks a certificate only when a connection begins. A cluster therefore keeps working with expired
/// ones, but a server that restarts cannot connect again. etcd reads the files for each connection, so a
/// renewal needs no restart. It reads the trusted authorities only at its start.
final class EtcdPeerCertificates: Sendable {
    private let options: EtcdOptions
    /// The last look at the certificate of the node's own server.
    private let last = Mutex<(at: Duration, timeLeft: Duration?)?>(nil)

    private static let renewal = "etcd uses the new files without a restart"
    private static let shortInterval = Duration.seconds(5)

    init(_ options: EtcdOptions) { self.options = options }

    /// The problem if the certificate of the node's running server has expired, or expires soon.
    ///
    /// - Parameter isAlone: whether the cluster has no other member, so that no connection needs it yet.
    func problem(isAlone: Bool, now: Duration) async -> NodeProblem? {
        guard let left = await ownTimeLeft(ageMax: EtcdExecutor.slowInterval, now: now) else {
            return nil
        }
        let name = "the peer certificate of etcd at \(options.peer)"
        let advice = "renew the certificate in etcd's --peer-cert-file; \(Self.renewal)"
        if left < .zero {
            return NodeProblem(
                isAlone ? .certificateExpiring : .certificateInvalid, kind: "certificateExpired",
                about: [name],
                "\(name) has expired, so no member can open a new connection to it", advice: advice)
        }
        let days = Int(left / .seconds(86400))
        guard days < EtcdExecutor.expiryDays else { return nil }
        let time = days == 0 ? "less than a day" : days == 1 ? "1 day" : "\(days) days"
        return NodeProblem(
            .certificateExpiring, kind: "certificateExpiring", about: [name],
            measured: [.init("daysLeft", days)], "\(name) expires in \(time)", advice: advice)
    }

    /// The problem if the node's server does not answer, and its certificate has expired.
    func problemOfSilentServer(now: Duration) async -> NodeProblem? {
        guard let left = await ownTimeLeft(ageMax: Self.shortInterval, now: now), left < .zero
        else { return nil }
        return NodeProblem(
            .serverSilent, kind: "peerCertificateRefused", group: options.group,
            "etcd at \(options.endpoint) does not answer, and its peer certificate has expired, so the "
                + "other members refuse it",
            advice: "renew the certificate in etcd's --peer-cert-file; \(Self.renewal)")
    }

    /// Why the node's server could not open its connections again after a restart; nil if no
    /// certificate prevents that.
    ///
    /// - Parameter connected: the members to which the server has a connection now.
    func reasonAgainstRestart(in view: EtcdView, connected: [EtcdMember]) async -> String? {
        guard let me = view.me, !connected.isEmpty else { return nil }
        let presented = await withTaskGroup(of: (String, PresentedCertificate?).self) { group in
            for member in [me] + connected {
                let urls = member.id == me.id ? [options.peer] : member.peers
                let name = view.node(of: member).text
                group.addTask { (name, await self.longestLasting(at: urls)) }
            }
            var found: [String: PresentedCertificate] = [:]
            for await (name, certificate) in group { found[name] = certificate }
            return found
        }
        let node = view.node(of: me).text
        return (Self.expiry(among: presented) ?? Self.distrust(of: node, among: presented)).map {
            "\(node) could not connect again after a restart, because \($0)"
        }
    }

    private static func expiry(among presented: [String: PresentedCertificate]) -> String? {
        let expired = presented.filter { $0.value.timeLeft < .zero }.keys.sorted()
        if expired.isEmpty { return nil }
        let names = expired.joined(separator: " ")
        return expired.count == 1
            ? "the peer certificate of \(names) has expired; renew it first"
            : "the peer certificates of \(names) have expired; renew them first"
    }

    /// The node's own list of authorities does not count, because a restart reads it again.
    private static func distrust(of node: String, among presented: [String: PresentedCertificate])
        -> String?
    {
        guard let own = presented[node] else { return nil }
        let refusing = presented.filter { $0.key != node && $0.value.refuses(own) }.keys.sorted()
        if refusing.isEmpty { return nil }
        return
            "it shares no trusted authority of peer certificates with \(refusing.joined(separator: " ")); "
            + "go back to the earlier certificates, and first restart each member with both authorities in its --peer-trusted-ca-file"
    }

    private func longestLasting(at urls: [String]) async -> PresentedCertificate? {
        var found: [PresentedCertificate] = []
        for url in urls {
            if let one = await certificate(at: url, limit: options.limit) { found.append(one) }
        }
        return found.max { $0.timeLeft < $1.timeLeft }
    }

    /// A certificate near its end is looked at more often, so that its renewal is noticed soon.
    private func ownTimeLeft(ageMax: Duration, now: Duration) async -> Duration? {
        if let last = last.withLock({ $0 }) {
            let isNearEnd = last.timeLeft.map { $0 < ageMax } ?? false
            if now - last.at < (isNearEnd ? Self.shortInterval : ageMax) { return last.timeLeft }
        }
        let left = await certificate(at: options.peer, limit: options.limit / 2)?.timeLeft
        last.withLock { $0 = (now, left) }
        return left
    }

    /// Nil if the URL presents no certificate that members verify.
    private func certificate(at url: String, limit: Duration) async -> PresentedCertificate? {
        guard let place = HTTPPlace(url), place.scheme == "https",
            let found = await PresentedCertificate.find(
                at: place, limit: limit, security: options.security)
        else { return nil }
        // With --peer-auto-tls, etcd signs its own certificates, and no member verifies them.
        return found.subject == "/O=etcd" && found.issuer == found.subject ? nil : found
    }
}
