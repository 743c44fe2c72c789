internal import CLibmicrohttpd
internal import Synchronization

/// One request and its response.
///
/// Thread: `proceed` runs on the thread of the library.
final class Exchange: Sendable {
    private let core: ServerCore
    private let connection: LibraryPointer
    private let target: String
    private let state = Mutex(State.begun)
    private let body = Mutex<[UInt8]>([])

    private enum State {
        case begun
        /// The headers were read. The response follows after the body.
        case reading(HTTPRequest, HTTPServer.Reply)
        /// The response exists, or a task is producing it.
        case answered
    }

    init(_ core: ServerCore, _ connection: LibraryPointer, target: String) {
        self.core = core
        self.connection = connection
        self.target = target
    }

    /// Continues the exchange. The library calls this method after the headers, after each part of
    /// the body, and at the end of the request.
    ///
    /// - Returns: false to close the connection.
    func proceed(_ method: String, upload: UnsafeRawBufferPointer) -> Bool {
        switch state.withLock({ $0 }) {
        case .begun:
            let isAccepted = begin(method)
            if case .answered = state.withLock({ $0 }) { core.noteUnreadInput(of: connection) }
            return isAccepted
        case .reading(var request, let reply):
            if upload.isEmpty {
                request.body = body.withLock { exchange(&$0, with: []) }
                return finish(request, reply)
            }
            if !reply.needsBody || request.isReading { return true }
            // A body without an announced length may turn out to be too long. The rest of it is
            // discarded, because the library accepts a response only at the end.
            let isTooLong = body.withLock { body in
                if body.count <= core.settings.bodyMax { body += upload }
                return body.count > core.settings.bodyMax
            }
            if isTooLong { state.withLock { $0 = .reading(request, .refusal(tooLong)) } }
        case .answered: break
        }
        return true
    }

    private var tooLong: HTTPResponse {
        .problem(413, "a request may have \(core.settings.bodyMax) bytes")
    }

    private func begin(_ method: String) -> Bool {
        let headers = Self.headers(of: connection.pointer)
        if target.utf8.count > HTTPSettings.headMax {
            return queue(.problem(414, "an address may have \(HTTPSettings.headMax) bytes"))
        }
        // Each header has a colon, a space and a line end.
        let size = headers.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count + 4 }
        if size > HTTPSettings.headMax {
            return queue(.problem(431, "all headers may have \(HTTPSettings.headMax) bytes"))
        }
        guard let target = HTTPTarget(target) else {
            return queue(.problem(400, "the address in the request cannot be read"))
        }
        var request = HTTPRequest(method, target, headers: headers)
        let peer = core.peer(of: connection)
        (request.peer, request.certificateName) = (peer.address, peer.certificateName)
        request.hasExpiredCertificate = peer.hasExpiredCertificate
        request.claim = { [core, connection] in core.claim(connection, for: $0) }
        // The library would read chunks, however short the handler takes the body to be.
        if request.header("content-length") != nil, request.header("transfer-encoding") != nil {
            return queue(
                .problem(400, "a request may have Content-Length or Transfer-Encoding, not both"))
        }
        let length = request.header("content-length").flatMap { Int($0) } ?? 0
        if length > core.settings.bodyMax { return queue(tooLong) }
        let reply = core.handler(request)
        // A response that is sent before the body was read closes the connection.
        if case .prompt(let response) = reply, request.announcesBody { return queue(response) }
        state.withLock { $0 = .reading(request, reply) }
        return true
    }

    private func finish(_ request: HTTPRequest, _ reply: HTTPServer.Reply) -> Bool {
        core.setDeadline(of: connection, in: nil, isAsking: false)
        switch reply {
        case .prompt(let response), .refusal(let response): return queue(response)
        case _ where core.isCrowded && !core.isClaimed(connection):
            return queue(.problem(503, "too many clients are connected").with("Retry-After", "5"))
        case .later(let answer): suspend { respond in Task { respond(await answer(request)) } }
        case .direct(let answer): suspend { answer(request, $0) }
        }
        return true
    }

    private func suspend(until answer: (@escaping HTTPServer.Responder) -> Void) {
        state.withLock { $0 = .answered }
        core.suspend(connection, orWith: Self.stopping, until: answer) { [self] in _ = queue($0) }
    }

    private static let stopping = HTTPResponse.problem(503, "the server stops")

    /// - Returns: false if the library does not accept the response.
    private func queue(_ response: HTTPResponse) -> Bool {
        state.withLock { $0 = .answered }
        guard let made = make(response) else { return false }
        if case .whole = response.content, core.isClaimed(connection) {
            core.setDeadline(of: connection, in: HTTPSettings.responseTimeMax, isAsking: false)
        }
        for header in response.headers {
            MHD_add_response_header(made, header.name, header.value)
        }
        let isQueued = MHD_queue_response(connection.pointer, UInt32(response.status), made)
        MHD_destroy_response(made)
        return isQueued == .YES
    }

    private func make(_ response: HTTPResponse) -> OpaquePointer? {
        switch response.content {
        case .whole(let body):
            // Released by the function below. The library calls it when the response is destroyed.
            let own = Unmanaged.passRetained(body).toOpaque()
            return MHD_create_response_from_buffer_with_free_callback_cls(
                body.count, body.buffer.baseAddress,
                { closure in
                    if let closure { Unmanaged<HTTPBody>.fromOpaque(closure).release() }
                }, own)
        case .stream(let stream):
            return StreamSender(core, connection, stream).makeResponse()
        }
    }

    private static func headers(of connection: OpaquePointer) -> [HTTPRequest.Field] {
        var headers: [HTTPRequest.Field] = []
        withUnsafeMutablePointer(to: &headers) { list in
            _ = MHD_get_connection_values(
                connection, .HEADER_KIND,
                { closure, _, name, value in
                    let list = closure?.assumingMemoryBound(to: [HTTPRequest.Field].self)
                    guard let list, let name else { return .NO }
                    list.pointee.append(
                        .init(
                            String(cString: name).lowercased(),
                            value.map { String(cString: $0) } ?? ""))
                    return .YES
                }, list)
        }
        return headers
    }
}

extension HTTPServer.Reply {
    fileprivate var needsBody: Bool {
        switch self {
        case .prompt, .refusal: false
        case .later, .direct: true
        }
    }
}
