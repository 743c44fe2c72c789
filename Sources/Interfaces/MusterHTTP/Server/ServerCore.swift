internal import CLibmicrohttpd
internal import Glibc
internal import Synchronization

/// The callbacks of the library, and the state of each connection.
///
/// Every callback runs on the thread of the library. The library holds one reference to an
/// `Exchange` from the first line of its request until `completed`.
final class ServerCore: Sendable {
    let settings: HTTPSettings
    /// nil: the server does not use TLS.
    let credentials: CurrentCredentials?
    let handler: HTTPServer.Handler
    private let state = Mutex(State())
    /// Held while a connection resumes, so that `stop` can wait for it.
    private let resuming = Mutex(())
    private let lingering = LingeringClose()

    private struct State {
        var connections: [LibraryPointer: Connection] = [:]
        var suspended: [LibraryPointer: Suspension] = [:]
        /// The number of connections of each client that has claimed some.
        var owners: [String: Int] = [:]
        var suspensionCount: UInt64 = 0
        var isStopping = false

        mutating func setOwner(of place: LibraryPointer, to owner: String?) {
            guard let connection = connections[place], connection.owner != owner else { return }
            if let old = connection.owner {
                owners[old] = owners[old].flatMap { $0 > 1 ? $0 - 1 : nil }
            }
            if let owner { owners[owner, default: 0] += 1 }
            connections[place]?.owner = owner
        }
    }

    private struct Suspension {
        /// Distinguishes it from earlier ones of the same connection.
        let number: UInt64
        /// Resumes the connection when the server stops.
        let proceed: @Sendable () -> Void
    }

    private struct Connection {
        let descriptor: Int32
        /// When the connection is closed; nil while the server produces or sends a response.
        var deadline: ContinuousClock.Instant?
        /// Whether the client is sending a request, or has not sent its first one.
        var isAsking = true
        /// GnuTLS uses them until the connection is closed.
        let credentials: Credentials?
        /// The client that has claimed it last.
        var owner: String?
        var peer: Peer?
        let opened = ContinuousClock.now
        /// Whether it was answered while the client may still be sending.
        var hasUnreadInput = false
    }

    /// The other end of a connection.
    struct Peer {
        let address: String
        let certificateName: String?
        let hasExpiredCertificate: Bool
        let checked = ContinuousClock.now
    }

    init(
        _ settings: HTTPSettings, _ credentials: CurrentCredentials?,
        _ handler: @escaping HTTPServer.Handler
    ) {
        self.settings = settings
        self.credentials = credentials
        self.handler = handler
    }

    /// Whether the remaining connections are reserved for prompt responses and known clients.
    var isCrowded: Bool {
        state.withLock { $0.connections.count > settings.connectionsMax * 15 / 16 }
    }

    var isStopping: Bool { state.withLock { $0.isStopping } }

    // MARK: Callbacks

    private static func core(_ closure: UnsafeMutableRawPointer?) -> ServerCore? {
        closure.map { Unmanaged<ServerCore>.fromOpaque($0).takeUnretainedValue() }
    }

    static let firstLine: muster_first_line = { closure, target, connection in
        guard let core = ServerCore.core(closure), let target, let connection else { return nil }
        let place = LibraryPointer(pointer: connection)
        core.setDeadline(of: place, in: HTTPSettings.requestTimeMax, isAsking: true)
        // Released by `completed`, which the library calls once for each request.
        let exchange = Exchange(core, place, target: String(cString: target))
        return Unmanaged.passRetained(exchange).toOpaque()
    }

    static let handle: MHD_AccessHandlerCallback = {
        _, _, _, method, _, upload, uploadCount, context in
        guard let context = context?.pointee, let method, let uploadCount else { return .NO }
        let exchange = Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue()
        let bytes = UnsafeRawBufferPointer(start: upload, count: uploadCount.pointee)
        uploadCount.pointee = 0
        return exchange.proceed(String(cString: method), upload: bytes) ? .YES : .NO
    }

    static let completed: MHD_RequestCompletedCallback = { closure, connection, context, _ in
        guard let context = context?.pointee, let core = ServerCore.core(closure), let connection
        else { return }
        core.setDeadline(
            of: LibraryPointer(pointer: connection), in: core.settings.idleTime, isAsking: false)
        Unmanaged<Exchange>.fromOpaque(context).release()
    }

    static let notify: MHD_NotifyConnectionCallback = { closure, connection, _, change in
        guard let core = ServerCore.core(closure), let connection else { return }
        let place = LibraryPointer(pointer: connection)
        if change == .CONNECTION_NOTIFY_STARTED {
            let credentials = core.credentials?.value
            credentials?.use(for: connection)
            let entry = Connection(
                descriptor: muster_http_socket(connection),
                deadline: .now + HTTPSettings.requestTimeMax, credentials: credentials)
            core.state.withLock { $0.connections[place] = entry }
        } else {
            let closed = core.state.withLock { state in
                state.setOwner(of: place, to: nil)
                return state.connections.removeValue(forKey: place)
            }
            if let closed, closed.hasUnreadInput { core.lingering.keepOpen(closed.descriptor) }
        }
    }

    // MARK: Clients

    /// Checking a certificate takes longer than most requests, so the result is kept for a minute.
    func peer(of connection: LibraryPointer) -> Peer {
        if let known = state.withLock({ $0.connections[connection]?.peer }),
            .now - known.checked < .seconds(60)
        {
            return known
        }
        var name: String?
        if settings.security?.authorities != nil,
            muster_http_has_certificate(connection.pointer) == 1
        {
            var bytes = [UInt8](repeating: 0, count: 1024)
            let count = muster_http_certificate_name(connection.pointer, &bytes, bytes.count)
            name = String(decoding: bytes.prefix(count), as: UTF8.self)
        }
        let address = ListenSocket.peer(of: muster_http_socket(connection.pointer))
        let hasExpired =
            name == nil && settings.security?.authorities != nil
            && muster_http_has_expired_certificate(connection.pointer) == 1
        let peer = Peer(address: address, certificateName: name, hasExpiredCertificate: hasExpired)
        state.withLock { $0.connections[connection]?.peer = peer }
        return peer
    }

    /// - Returns: the number of connections of the owner.
    func claim(_ connection: LibraryPointer, for owner: String) -> Int {
        state.withLock { state in
            state.setOwner(of: connection, to: owner)
            return state.owners[owner] ?? 0
        }
    }

    func noteUnreadInput(of connection: LibraryPointer) {
        state.withLock { $0.connections[connection]?.hasUnreadInput = true }
    }

    func isClaimed(_ connection: LibraryPointer) -> Bool {
        state.withLock { $0.connections[connection]?.owner != nil }
    }

    func disconnect(_ isMeant: (String) -> Bool) {
        let meant = Set(state.withLock { Array($0.owners.keys) }.filter(isMeant))
        if meant.isEmpty { return }
        state.withLock { state in
            for connection in state.connections.values
            where connection.owner.map(meant.contains) == true {
                shutdown(connection.descriptor, Int32(SHUT_RDWR))
            }
        }
    }

    // MARK: Slow clients

    /// - Parameter time: the time until the connection is closed; nil while the client waits for
    ///   the server.
    func setDeadline(of connection: LibraryPointer, in time: Duration?, isAsking: Bool) {
        state.withLock { state in
            state.connections[connection]?.deadline = time.map { .now + $0 }
            state.connections[connection]?.isAsking = isAsking
        }
    }

    /// Closes connections whose deadline has passed. Descriptors are valid while the lock is held,
    /// because the library calls `notify` before it closes one.
    func closeLateConnections(now: ContinuousClock.Instant) {
        let isCrowded = isCrowded
        state.withLock { state in
            // Strangers that only hold connections make room for known clients.
            let makesRoom = isCrowded && settings.expectsClaims
            for (place, connection) in state.connections {
                let isOutsider =
                    connection.owner == nil && now - connection.opened > Self.timeToClaim
                guard let deadline = connection.deadline, deadline < now || makesRoom && isOutsider
                else { continue }
                state.connections[place]?.deadline = nil
                if connection.isAsking, settings.security == nil {
                    let text = Self.timeOut
                    _ = send(
                        connection.descriptor, text, text.count,
                        Int32(MSG_NOSIGNAL) | Int32(MSG_DONTWAIT))
                }
                shutdown(connection.descriptor, Int32(SHUT_RDWR))
            }
        }
    }

    /// The time for a handshake and the headers of the first request, while connections are scarce.
    private static let timeToClaim = Duration.seconds(1)

    private static let timeOut = Array(
        "HTTP/1.1 408 Request Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n".utf8)

    // MARK: Tasks

    /// Suspends a connection until `make` has passed a value for it. The library keeps a
    /// suspended connection, so the pointer stays valid.
    ///
    /// - Parameters:
    ///   - substitute: replaces the value if the server stops first.
    ///   - take: receives one of the two, on any thread, before the connection resumes.
    func suspend<Value: Sendable>(
        _ connection: LibraryPointer, orWith substitute: Value,
        until make: (@escaping @Sendable (Value) -> Void) -> Void,
        then take: @escaping @Sendable (Value) -> Void
    ) {
        let number = state.withLock { state in
            state.suspensionCount += 1
            return state.suspensionCount
        }
        let proceed = { @Sendable [self] (value: Value) in
            resuming.withLock { _ in
                // Only the first call has an effect.
                let isFirst = state.withLock { state in
                    guard state.suspended[connection]?.number == number else { return false }
                    state.suspended[connection] = nil
                    return true
                }
                guard isFirst else { return }
                take(value)
                MHD_resume_connection(connection.pointer)
            }
        }
        MHD_suspend_connection(connection.pointer)
        let isStopping = state.withLock { state in
            state.suspended[connection] = Suspension(number: number) { proceed(substitute) }
            return state.isStopping
        }
        if isStopping { return proceed(substitute) }
        make(proceed)
    }

    /// Resumes all connections, because the library can only stop without suspended connections.
    func stop() {
        let suspended = state.withLock { state in
            state.isStopping = true
            return state.suspended
        }
        for suspension in suspended.values { suspension.proceed() }
        // A task may have removed its suspension before, and resume the connection only now.
        resuming.withLock { _ in }
    }
}
