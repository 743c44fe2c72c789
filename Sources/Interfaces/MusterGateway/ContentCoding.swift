import MusterHTTP

/// Reads the body of a request that has a `Content-Encoding`.
enum ContentCoding {
    /// The body without its coding.
    ///
    /// - Parameters:
    ///   - limit: the most bytes that the result may have. No more than that is ever unpacked.
    ///   - charge: gets the number of unpacked bytes, also if the body is refused.
    static func content(
        of request: HTTPRequest, upTo limit: Int, charge: (Int) throws(HTTPResponse) -> Void
    ) throws(HTTPResponse) -> [UInt8] {
        switch request.header("content-encoding")?.lowercased() ?? "" {
        case "", "identity": return request.body
        case "gzip", "x-gzip":
            let (content, isComplete) = Gzip.unpack(request.body, upTo: limit + 1)
            try charge(content.count)
            if content.count > limit {
                throw .problem(413, "a request may have \(limit) bytes after it is unpacked")
            }
            guard isComplete else { throw .problem(400, "the body is not complete gzip") }
            return content
        default:
            throw .problem(415, "the only content encoding is gzip").with("Accept-Encoding", "gzip")
        }
    }
}
