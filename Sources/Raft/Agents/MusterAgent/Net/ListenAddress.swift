internal import Glibc

/// Whether a server on this machine could listen at an address.
package enum ListenAddress {
    case usable
    /// The name of the host was not found in time.
    case unknown
    /// No address of the host belongs to this machine.
    case elsewhere
    /// Another server listens there.
    case taken

    /// Binds a socket for a moment. It never listens, so it accepts no connection, and a server that
    /// starts at the same time is not disturbed.
    package init(host: String, port: UInt16, within limit: Duration) async {
        let errors = await HostAddresses.find([host], within: limit).map { Self.bind($0, port) }
        if errors.isEmpty {
            self = .unknown
        } else if errors.contains(EADDRINUSE) {
            self = .taken
        } else {
            // Other errors, such as a privileged port, may not apply to the server.
            let isElsewhere = errors.allSatisfy { $0 == EADDRNOTAVAIL || $0 == EAFNOSUPPORT }
            self = isElsewhere ? .elsewhere : .usable
        }
    }

    /// The first bytes of an IPv4 address in its IPv6 form.
    private static let mapped = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF]

    /// - Parameter bytes: an address in its IPv6 form.
    /// - Returns: the number of the error; 0 after success.
    private static func bind(_ bytes: [UInt8], _ port: UInt16) -> Int32 {
        if bytes.starts(with: mapped) {
            var address = sockaddr_in()
            (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), port.bigEndian)
            withUnsafeMutableBytes(of: &address.sin_addr) { $0.copyBytes(from: bytes.suffix(4)) }
            return bind(address, family: AF_INET)
        }
        var address = sockaddr_in6()
        (address.sin6_family, address.sin6_port) = (sa_family_t(AF_INET6), port.bigEndian)
        withUnsafeMutableBytes(of: &address.sin6_addr) { $0.copyBytes(from: bytes) }
        return bind(address, family: AF_INET6)
    }

    private static func bind<Address>(_ address: Address, family: Int32) -> Int32 {
        let descriptor = socket(family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        if descriptor < 0 { return errno }
        defer { close(descriptor) }
        var isOn: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
        let result = withUnsafePointer(to: address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                Glibc.bind(descriptor, $0, socklen_t(MemoryLayout<Address>.size))
            }
        }
        return result == 0 ? 0 : errno
    }
}
