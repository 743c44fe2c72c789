internal import MusterAgent
internal import Synchronization

/// Does this follower's machine still reach the other followers?
///
/// Followers send each other nothing until an election. If their packets are dropped, etcd 3.5 calls the
/// connection active for minutes. So the agent connects to their peer ports itself.
///
/// Only a port that the agent has reached before can count as cut off, because its network need not be
/// that of its server.
final class EtcdFollowerLinks: Sendable {
    private enum Link {
        case open
        /// The port does not accept the agent's certificate. etcd logs each such attempt, so they are rare.
        case guarded(until: ContinuousClock.Instant)
        case cut
    }

    private let options: EtcdOptions
    private let background = BackgroundCheck()
    /// By peer URL.
    private let links = Mutex<[String: Link]>([:])

    private static let guardedInterval = Duration.seconds(30)

    init(_ options: EtcdOptions) { self.options = options }

    /// The result of the last check. It begins the next one if that is due.
    func cutOffMembers(in view: EtcdView) -> [UInt64] {
        let leader = view.own.leader
        let followers = leader == view.own.member ? [] : view.others.filter { $0.id != leader }
        let urls = followers.flatMap(\.peers)
        background.beginIfDue { [self] in await check(urls) }
        let known = links.withLock { $0 }
        return followers.filter { member in
            let ways = member.peers.compactMap { known[$0] }
            return !ways.isEmpty && ways.allSatisfy { if case .cut = $0 { true } else { false } }
        }.map(\.id)
    }

    private func check(_ urls: [String]) async {
        let earlier = links.withLock { $0 }
        var found: [String: Link] = [:]
        for url in urls { found[url] = await link(to: url, after: earlier[url]) }
        links.withLock { [found] in $0 = found }
    }

    private func link(to url: String, after earlier: Link?) async -> Link? {
        guard let peer = HTTPPlace(url), let port = HTTPPlace("tcp://" + peer.authority),
            let page = HTTPPlace("\(peer.scheme)://\(peer.authority)/version")
        else { return nil }
        if case .guarded(let until) = earlier, .now < until { return earlier }
        let request = HTTPExchange(place: page, limit: options.limit, security: options.security)
        // The plain connection below tells what a failure means.
        if (try? await request.run()) != nil { return .open }
        do throws(HTTPExchange.Failure) {
            _ = try await HTTPExchange(place: port, limit: options.limit).run()
            return peer.scheme == "https" ? .guarded(until: .now + Self.guardedInterval) : .open
        } catch {
            // A refusal comes from the other machine, and etcd notices a stopped server itself.
            if error.wasRefused { return .open }
            return earlier.map { _ in .cut }
        }
    }
}
