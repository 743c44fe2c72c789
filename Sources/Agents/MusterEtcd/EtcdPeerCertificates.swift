internal import MusterAgent
internal import MusterModel
internal import Synchronization

/// When do the certificates expire that the members present to each other?
///
/// etcd checks a certificate only when a connection begins. A cluster therefore keeps working with expired
/// ones, but a server that restarts cannot connect again. etcd reads the files for each connection, so a
/// renewal needs no restart.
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

    /// Why the node's server could not open its connections again after a restart; nil if no expired
    /// certificate prevents that.
    ///
    /// - Parameter connected: the members to which the server has a connection now.
    func reasonAgainstRestart(in view: EtcdView, connected: [EtcdMember]) async -> String? {
        guard let me = view.me, !connected.isEmpty else { return nil }
        let expired = await withTaskGroup(of: String?.self) { group in
            for member in [me] + connected {
                let urls = member.id == me.id ? [options.peer] : member.peers
                let name = view.node(of: member).text
                group.addTask { await self.haveExpired(at: urls) ? name : nil }
            }
            var names: [String] = []
            for await case let name? in group { names.append(name) }
            return names.sorted()
        }
        if expired.isEmpty { return nil }
        let names = expired.joined(separator: " ")
        let cause =
            expired.count == 1
            ? "the peer certificate of \(names) has expired; renew it"
            : "the peer certificates of \(names) have expired; renew them"
        return
            "\(view.node(of: me)) could not connect again after a restart, because \(cause) first"
    }

    /// Whether a member presents an expired certificate, and no valid one at another of its URLs.
    private func haveExpired(at urls: [String]) async -> Bool {
        var found: [Duration] = []
        for url in urls {
            if let left = await timeLeft(at: url, limit: options.limit) { found.append(left) }
        }
        return found.max().map { $0 < .zero } ?? false
    }

    /// A certificate near its end is looked at more often, so that its renewal is noticed soon.
    private func ownTimeLeft(ageMax: Duration, now: Duration) async -> Duration? {
        if let last = last.withLock({ $0 }) {
            let isNearEnd = last.timeLeft.map { $0 < ageMax } ?? false
            if now - last.at < (isNearEnd ? Self.shortInterval : ageMax) { return last.timeLeft }
        }
        let left = await timeLeft(at: options.peer, limit: options.limit / 2)
        last.withLock { $0 = (now, left) }
        return left
    }

    /// Nil if the URL presents no certificate whose end matters.
    private func timeLeft(at url: String, limit: Duration) async -> Duration? {
        guard let place = HTTPPlace(url), place.scheme == "https",
            let found = await PresentedCertificate.find(
                at: place, limit: limit, security: options.security)
        else { return nil }
        // With --peer-auto-tls, etcd signs its own certificates, and no member verifies them.
        return found.subject == "/O=etcd" && found.issuer == found.subject ? nil : found.timeLeft
    }
}
