/// Rejects requests that a page of another site sends through a browser.
///
/// Such a page may map its own host name to the address of this server (DNS rebinding). The browser
/// then sends that name as `Host`. Therefore a host name is accepted only if it was configured. An
/// address is always accepted, because it cannot be rebound.
package struct HTTPGuard: Sendable {
    /// The host names under which clients may reach the server, in lower case; nil: any.
    private var names: Set<String>?
    /// The proxies that tell under which host and port a client has reached them.
    private let proxies: [AddressRange]

    package init(names: some Sequence<String>, proxies: [AddressRange] = []) {
        self.names = Set(names.map { $0.lowercased() })
        self.proxies = proxies
    }

    /// The same for a server with TLS that asks every client for a credential. A rebound name gains
    /// nothing there.
    package var forAnyName: HTTPGuard {
        var open = self
        open.names = nil
        return open
    }

    /// Returns the error response for a request that is rejected; nil if it is accepted.
    package func refusal(of request: HTTPRequest) -> HTTPResponse? {
        guard var authority = request.header("host") else {
            return .problem(400, "the request needs one Host header")
        }
        if let refusal = refusal(ofHost: authority) { return refusal }
        if let forwarded = forwardedHost(of: request) {
            authority = forwarded
            // A page may add this header, too, if its name was mapped to this server.
            if let refusal = refusal(ofHost: authority) { return refusal }
        }
        let isVisit = request.method == "GET" && request.header("sec-fetch-mode") == "navigate"
        let isOther = request.header("origin").map { !Self.isSame($0, authority) } ?? false
        if isOther || request.header("sec-fetch-site") == "cross-site" && !isVisit {
            return .problem(403, "pages of other sites may not use this server")
        }
        return nil
    }

    private func refusal(ofHost authority: String) -> HTTPResponse? {
        let host = Self.host(of: authority)
        if isKnown(host) { return nil }
        return .problem(
            421, "this server is not known as \"\(host)\"",
            advice: "start it with --listen-name \(host), or use its address")
    }

    /// The host and port that the client used, if a trusted proxy names them. The first proxy of
    /// several is the first in the list.
    private func forwardedHost(of request: HTTPRequest) -> String? {
        guard proxies.contains(where: { $0.contains(request.peer) }),
            let hosts = request.header("x-forwarded-host"),
            let first = hosts.split(separator: ",").first
        else { return nil }
        return first.trimmed
    }

    private func isKnown(_ host: String) -> Bool {
        let isAddress = host.contains(":") || host.allSatisfy { "0123456789.".contains($0) }
        return (isAddress && !host.isEmpty) || host == "localhost" || host.hasSuffix(".localhost")
            || names?.contains(host) ?? true
    }

    /// Returns the host of `HOST[:PORT]`, in lower case and without brackets.
    private static func host(of authority: String) -> String {
        let text = authority.lowercased()
        if text.hasPrefix("[") { return String(text.dropFirst().prefix { $0 != "]" }) }
        return String(text.prefix { $0 != ":" })
    }

    /// Whether an origin such as `https://HOST[:PORT]` is the server of the request. The scheme is
    /// not compared, because a proxy may have removed TLS.
    private static func isSame(_ origin: String, _ authority: String) -> Bool {
        let parts = origin.lowercased().split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 3, parts[0] == "http:" || parts[0] == "https:", parts[1] == "" else {
            return false
        }
        func plain(_ text: some StringProtocol) -> String {
            for port in [":80", ":443"] where text.hasSuffix(port) {
                return String(text.dropLast(port.count))
            }
            return String(text)
        }
        return plain(parts[2]) == plain(authority.lowercased())
    }
}
