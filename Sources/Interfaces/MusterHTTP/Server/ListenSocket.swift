internal import Glibc

extension ListenAddress {
    /// Whether another process listens on this address or uses the port for a connection.
    package var isTaken: Bool {
        do throws(HTTPServerError) {
            for socket in try ListenSocket.all(of: self) { close(socket.descriptor) }
            return false
        } catch {
            return error.isTaken
        }
    }
}

/// A TCP socket that listens. Pointers to addresses are valid only during the call that receives
/// them.
struct ListenSocket {
    let descriptor: Int32
    let port: UInt16

    private static let backlog: Int32 = 1024

    /// Listens on every address of the host, always with the same port. Addresses that this machine
    /// does not have are left out.
    static func all(of address: ListenAddress) throws(HTTPServerError) -> [ListenSocket] {
        // Browsers use both, even if the file /etc/hosts has only one of them.
        let hosts =
            try address.host == "localhost" ? ["127.0.0.1", "::1"] : Self.hosts(of: address)
        // A port that is free on the first address may be in use on the second one.
        for _ in 0..<(address.port == 0 ? 20 : 0) {
            do throws(HTTPServerError) {
                return try all(hosts, of: address)
            } catch {
                if !error.isTaken { throw error }
            }
        }
        return try all(hosts, of: address)
    }

    private static func all(
        _ hosts: [String], of address: ListenAddress
    ) throws(HTTPServerError) -> [ListenSocket] {
        var (address, sockets) = (address, [ListenSocket]())
        var missing: HTTPServerError?
        for host in hosts {
            do throws(HTTPServerError) {
                let socket = try ListenSocket(host, of: address)
                sockets.append(socket)
                address.port = socket.port
            } catch {
                missing = error
                if error.isMissing { continue }
                for socket in sockets { close(socket.descriptor) }
                throw error
            }
        }
        if sockets.isEmpty, let missing { throw missing }
        return sockets
    }

    /// The addresses of the host as numbers.
    private static func hosts(of address: ListenAddress) throws(HTTPServerError) -> [String] {
        try withEntries(of: address.host, for: address) { first in
            let entries = sequence(first: first, next: { $0.pointee.ai_next })
            // The C library may return an address several times.
            return entries.reduce(into: []) { hosts, entry in
                let host = text(of: entry.pointee.ai_addr, entry.pointee.ai_addrlen).host
                if !hosts.contains(host) { hosts.append(host) }
            }
        }
    }

    /// Calls `body` with the list of addresses that the C library finds. It is valid only during
    /// the call.
    private static func withEntries<Answer>(
        of host: String, for address: ListenAddress,
        _ body: (UnsafeMutablePointer<addrinfo>) throws(HTTPServerError) -> Answer
    ) throws(HTTPServerError) -> Answer {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = AI_PASSIVE
        var list = hints.ai_next
        let code = getaddrinfo(host, String(address.port), &hints, &list)
        defer { if let list { freeaddrinfo(list) } }
        guard code == 0, let list else {
            throw HTTPServerError(
                "cannot listen on \(address): \(String(cString: gai_strerror(code)))")
        }
        return try body(list)
    }

    /// - Parameters:
    ///   - host: an address as a number.
    ///   - address: has the port, and the name for error messages.
    private init(_ host: String, of address: ListenAddress) throws(HTTPServerError) {
        self = try Self.withEntries(of: host, for: address) {
            entry throws(HTTPServerError) in try ListenSocket(entry.pointee, address)
        }
    }

    private init(_ found: addrinfo, _ address: ListenAddress) throws(HTTPServerError) {
        let kind = found.ai_socktype | Int32(SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
        let descriptor = socket(found.ai_family, kind, found.ai_protocol)
        var isOn: Int32 = 1
        let size = socklen_t(MemoryLayout<Int32>.size)
        guard descriptor >= 0,
            setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, size) == 0,
            bind(descriptor, found.ai_addr, found.ai_addrlen) == 0,
            listen(descriptor, Self.backlog) == 0
        else {
            let reason = errno
            if descriptor >= 0 { close(descriptor) }
            throw HTTPServerError(
                "cannot listen on \(address): \(String(cString: strerror(reason)))",
                isTaken: reason == EADDRINUSE,
                isMissing: reason == EADDRNOTAVAIL || reason == EAFNOSUPPORT)
        }
        self.descriptor = descriptor
        port = UInt16(Self.endpoint(getsockname, descriptor).port) ?? address.port
    }

    /// The address of the client; empty if it is not known.
    static func peer(of descriptor: Int32) -> String { endpoint(getpeername, descriptor).host }

    /// The address and the port that `name` returns, as numbers; empty if they are not known.
    private static func endpoint(
        _ name: (Int32, UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32,
        _ descriptor: Int32
    ) -> (host: String, port: String) {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        return withUnsafeMutablePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                name(descriptor, address, &length) == 0 ? text(of: address, length) : ("", "")
            }
        }
    }

    private static func text(
        of address: UnsafePointer<sockaddr>, _ length: socklen_t
    ) -> (host: String, port: String) {
        var (host, port) = ([CChar](repeating: 0, count: 64), [CChar](repeating: 0, count: 16))
        getnameinfo(
            address, length, &host, socklen_t(host.count), &port, socklen_t(port.count),
            NI_NUMERICHOST | NI_NUMERICSERV)
        func text(_ characters: [CChar]) -> String {
            characters.withUnsafeBytes { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        }
        return (text(host), text(port))
    }

    /// Raises the limit of open files to the maximum that this process may set.
    ///
    /// - Returns: the new limit.
    static func raiseFileLimit() -> Int {
        var limit = rlimit()
        let kind = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        guard getrlimit(kind, &limit) == 0 else { return 1024 }
        if limit.rlim_cur < limit.rlim_max {
            limit.rlim_cur = limit.rlim_max
            setrlimit(kind, &limit)
            getrlimit(kind, &limit)
        }
        return Int(clamping: limit.rlim_cur)
    }
}
