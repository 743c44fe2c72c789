internal import CLibcurl
internal import MusterModel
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
        guard let handle = curl_easy_init() else { return nil }
        defer { curl_easy_cleanup(handle) }
        let codes = [
            muster_curl_set_text(handle, CURLOPT_URL, place.url),
            muster_curl_set(handle, CURLOPT_CONNECT_ONLY, 1),
            muster_curl_set(handle, CURLOPT_CERTINFO, 1),
            // No proxy, whatever the environment says.
            muster_curl_set_text(handle, CURLOPT_PROXY, ""),
            muster_curl_set(handle, CURLOPT_TIMEOUT_MS, Int(max(1, limit.milliseconds))),
            muster_curl_set(handle, CURLOPT_NOSIGNAL, 1),
            muster_curl_set(handle, CURLOPT_SSLVERSION, Int(CURL_SSLVERSION_TLSv1_2)),
            muster_curl_trust(handle, security.authority, nil, 0),
            muster_curl_set_text(handle, CURLOPT_SSLCERT, security.certificate),
            muster_curl_set_text(handle, CURLOPT_SSLKEY, security.key),
            muster_curl_set_text(handle, CURLOPT_KEYPASSWD, ""),
        ]
        guard codes.allSatisfy({ $0 == CURLE_OK }), curl_easy_perform(handle) == CURLE_OK else {
            return nil
        }
        return muster_curl_certificate(handle).map { Array(String(cString: $0).utf8) }
    }
}
