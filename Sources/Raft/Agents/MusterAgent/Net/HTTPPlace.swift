internal import CLibcurl
internal import Glibc

/// The address of a service, from a URL: `http://HOST:PORT`, `https://HOST`, `tcp://HOST:PORT`.
package struct HTTPPlace: Hashable, Sendable {
    /// What libcurl is asked for, which does not know `tcp`.
    let url: String
    package let scheme: String
    /// An IPv6 address has no brackets.
    package let host: String
    package let port: String
    /// Host and port.
    package let authority: String

    /// nil if the URL is invalid. User names and passwords are refused, because they would appear
    /// in logs.
    package init?(_ url: String) {
        let parsed = curl_url()
        defer { curl_url_cleanup(parsed) }
        func part(_ part: CURLUPart) -> String? {
            var text: UnsafeMutablePointer<CChar>?
            defer { curl_free(text) }
            let code = curl_url_get(parsed, part, &text, UInt32(CURLU_DEFAULT_PORT))
            return code == CURLUE_OK ? text.map { String(cString: $0) } : nil
        }
        let flags = UInt32(CURLU_DISALLOW_USER | CURLU_NON_SUPPORT_SCHEME)
        guard url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }),
            curl_url_set(parsed, CURLUPART_URL, url, flags) == CURLUE_OK,
            let scheme = part(CURLUPART_SCHEME), ["http", "https", "tcp"].contains(scheme),
            let host = part(CURLUPART_HOST), let port = part(CURLUPART_PORT), port != "0"
        else { return nil }
        self.scheme = scheme
        self.host = host.filter { !"[]".contains($0) }
        self.port = port
        authority = "\(host):\(port)"
        self.url = scheme == "tcp" ? "http://" + authority : url
    }

    /// The URL of a peer with the IPv4 address in its IPv6 form; nil for other hosts.
    package var mapped: String? {
        var address = in_addr()
        guard inet_pton(AF_INET, host, &address) == 1 else { return nil }
        return "\(scheme)://[::ffff:\(host)]\(authority.dropFirst(host.count))"
    }
}
