internal import CLibcurl
internal import MusterCurl
internal import MusterRuntime

/// The certificate that an `https` server shows.
package enum ServerCertificate {
    /// The certificate as a PEM text; nil if there is no connection. Other calls report why.
    package static func find(
        at place: HTTPPlace, limit: Duration, security: TLSFiles
    ) async -> [UInt8]? {
        await BlockingThread.run { ask(place, limit, security) }
    }

    /// Only connects.
    private static func ask(
        _ place: HTTPPlace, _ limit: Duration, _ security: TLSFiles
    ) -> [UInt8]? {
        guard let curl = CurlHandle(url: place.url, limit: limit) else { return nil }
        curl.set(CURLOPT_CERTINFO, 1)
        security.apply(to: curl)
        guard curl.refusal == nil, curl.connect().code == CURLE_OK else { return nil }
        return curl.serverCertificate.map { Array($0.utf8) }
    }
}
