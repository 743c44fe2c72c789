internal import CLibmicrohttpd
internal import Glibc
internal import MusterRuntime
internal import Synchronization

/// An HTTP/1.1 server that uses GNU libmicrohttpd.
///
/// The library has one thread for each address, which reads requests and sends responses. While a task produces a
/// response, the connection is suspended and needs neither a thread nor processor time. The same
/// applies to a stream while it has no data.
package final class HTTPServer: Sendable {
    /// Decides how a request is answered. It runs on the thread of the server before the body is
    /// read, and must not block.
    package typealias Handler = @Sendable (HTTPRequest) -> Reply

    /// How a request is answered.
    package enum Reply: Sendable {
        /// Immediately with this response, even if there are too many connections for other
        /// requests.
        case prompt(HTTPResponse)
        /// With this response, after the body was read and dropped. So the connection stays open.
        case refusal(HTTPResponse)
        /// By a separate task, which receives the request with its body.
        case later(@Sendable (HTTPRequest) async -> HTTPResponse)
        /// By a function that runs on the thread of the server when the body is read. It must not block,
        /// and responds once, on any thread. Busy tasks cannot delay it.
        case direct(@Sendable (HTTPRequest, _ respond: @escaping Responder) -> Void)

        /// The same with other responses. `change` also gets the time that a response has taken.
        package func map(_ change: @escaping @Sendable (HTTPResponse, Duration) -> HTTPResponse)
            -> Reply
        {
            switch self {
            case .prompt(let response): .prompt(change(response, .zero))
            case .refusal(let response): .refusal(change(response, .zero))
            case .later(let answer):
                .later { request in
                    let begin = ContinuousClock.now
                    return change(await answer(request), .now - begin)
                }
            case .direct(let answer):
                .direct { request, respond in
                    let begin = ContinuousClock.now
                    answer(request) { respond(change($0, .now - begin)) }
                }
            }
        }
    }

    /// Sends the response to a request.
    package typealias Responder = @Sendable (HTTPResponse) -> Void

    /// The address on which the server listens, with its actual port.
    package let address: ListenAddress
    private let core: ServerCore
    /// One for each address of the host.
    private let daemons: [LibraryPointer]

    /// Starts to listen. Requests are answered until `run` ends.
    package init(
        _ settings: HTTPSettings, _ handler: @escaping Handler
    ) throws(HTTPServerError) {
        var settings = settings
        var credentials: CurrentCredentials?
        if let security = settings.security {
            credentials = CurrentCredentials(security, settings)
            if credentials == nil { throw Self.unusable }
        }
        let sockets = try ListenSocket.all(of: settings.address)
        // The library has one limit for each address, and all clients may come to the same one.
        let total = min(settings.connectionsMax, ListenSocket.raiseFileLimit() - 128)
        settings.connectionsMax = max(16, total) / sockets.count
        let core = ServerCore(settings, credentials, handler)
        // The library keeps the pointer to the core until it is stopped. This object keeps the core
        // alive.
        var options = muster_http_options()
        options.closure = Unmanaged.passUnretained(core).toOpaque()
        options.first_line = ServerCore.firstLine
        options.handle = ServerCore.handle
        options.completed = ServerCore.completed
        options.notify = ServerCore.notify
        options.connections = UInt32(settings.connectionsMax)
        options.idle_seconds = UInt32(
            max(settings.idleTime, HTTPSettings.idleTimeDefault).components.seconds)
        options.memory = settings.connectionMemory
        let daemons = sockets.compactMap { socket in
            Self.start(socket.descriptor, options, settings.security).map(LibraryPointer.init)
        }
        guard daemons.count == sockets.count else {
            for daemon in daemons { MHD_stop_daemon(daemon.pointer) }
            for socket in sockets.dropFirst(daemons.count) { close(socket.descriptor) }
            throw settings.security == nil
                ? HTTPServerError("the HTTP server cannot start") : Self.unusable
        }
        self.core = core
        self.daemons = daemons
        var address = settings.address
        address.port = sockets[0].port
        self.address = address
    }

    private static let unusable = HTTPServerError(
        "the certificate or its key cannot be used: both must be in PEM form and belong together")

    /// Stops a server that was never run, because the library must not use the core afterwards.
    deinit {
        if core.isStopping { return }
        core.stop()
        for daemon in daemons { MHD_stop_daemon(daemon.pointer) }
    }

    /// The library reads the certificates and the key before it returns. The pointers to them are
    /// valid only during that call.
    private static func start(
        _ socket: Int32, _ options: muster_http_options, _ security: HTTPSettings.Security?
    ) -> OpaquePointer? {
        var options = options
        guard let security else { return muster_start_http(socket, &options) }
        func text(_ bytes: [UInt8]) -> [CChar] { bytes.map { CChar(bitPattern: $0) } + [0] }
        return text(security.certificate).withUnsafeBufferPointer { certificate in
            text(security.key).withUnsafeBufferPointer { key in
                text(security.authorities ?? []).withUnsafeBufferPointer { authorities in
                    options.certificate = certificate.baseAddress
                    options.key = key.baseAddress
                    if security.authorities != nil { options.authority = authorities.baseAddress }
                    return muster_start_http(socket, &options)
                }
            }
        }
    }

    /// Closes the claimed connections of these clients, also in the middle of a response.
    package func disconnect(where isMeant: (_ owner: String) -> Bool) { core.disconnect(isMeant) }

    /// Closes connections of slow clients and renews the certificate until the task is cancelled.
    /// Then it answers the waiting requests and stops the server.
    package func run() async {
        var rounds = 0
        core.credentials?.noteEnd(at: address)
        defer { ServedCertificates.note(nil, at: address) }
        while !Task.isCancelled {
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .milliseconds(500))
            core.closeLateConnections(now: .now)
            rounds += 1
            if rounds.isMultiple(of: 4) {
                core.credentials?.renew()
                core.credentials?.noteEnd(at: address)
            }
        }
        core.stop()
        let isStopped = Latch()
        let daemons = daemons
        // This call blocks until the thread of the library has ended.
        BlockingThread.start {
            for daemon in daemons { MHD_stop_daemon(daemon.pointer) }
            isStopped.open()
        }
        await isStopped.wait()
    }
}

/// A pointer that belongs to the library. The library synchronizes access to the object behind it,
/// so the pointer may be passed to any thread. The code that stores a pointer explains why it is
/// still valid.
struct LibraryPointer: @unchecked Sendable, Hashable {
    let pointer: OpaquePointer
}
