internal import CLibmicrohttpd
internal import MusterRuntime

/// The response to a request. A refusal may be thrown.
package struct HTTPResponse: Sendable, Error {
    /// The content after the headers.
    package enum Content: Sendable {
        case whole(HTTPBody)
        case stream(HTTPStream)
    }

    package var status: Int
    package var headers: [HTTPRequest.Field]
    package var content: Content

    package init(_ status: Int, headers: [HTTPRequest.Field] = [], _ content: Content) {
        self.status = status
        self.headers = headers
        self.content = content
    }

    /// Creates a response with a text of the given type, for example `text/plain`.
    package init(_ status: Int, _ type: String, _ text: String) {
        let headers = [HTTPRequest.Field("Content-Type", type + "; charset=utf-8")]
        self.init(status, headers: headers, .whole(HTTPBody(Array(text.utf8))))
    }

    /// Creates a response with a JSON document.
    package init(_ status: Int, json: [UInt8]) {
        self.init(
            status, headers: [.init("Content-Type", "application/json")], .whole(HTTPBody(json)))
    }

    /// Returns the same response with one more header.
    package func with(_ name: String, _ value: String) -> HTTPResponse {
        var response = self
        response.headers.append(.init(name, value))
        return response
    }

    /// Creates an error response in the format of RFC 9457.
    ///
    /// - Parameter advice: how to solve the problem.
    package static func problem(
        _ status: Int, _ detail: String, advice: String? = nil
    ) -> HTTPResponse {
        let title = String(cString: MHD_get_reason_phrase_for(UInt32(status)))
        var json = "{\"title\":" + JSONString.quoted(title) + ",\"status\":\(status)"
        json += ",\"detail\":" + JSONString.quoted(detail)
        if let advice { json += ",\"advice\":" + JSONString.quoted(advice) }
        let type = HTTPRequest.Field("Content-Type", "application/problem+json")
        return HTTPResponse(status, headers: [type], .whole(HTTPBody(Array((json + "}\n").utf8))))
    }
}

/// Content that is sent in parts while the client is connected. The function waits for the next
/// part; nil at the end.
package typealias HTTPStream = @Sendable () async -> [UInt8]?
