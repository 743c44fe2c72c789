import Glibc

/// A port of this machine at which no server listens: every connection to it is refused.
///
/// The port stays reserved for this process, so that no other test can start a server there.
package struct ClosedPort: Sendable {
    package let number: UInt16

    /// Reserves a free port until the process ends.
    ///
    /// - Parameter isForServer: lets a server with `SO_REUSEADDR` listen there. The system still
    ///   gives the port to no client.
    package init(isForServer: Bool = false) {
        let socket = Glibc.socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = withUnsafeMutablePointer(to: &address) { place in
            place.withMemoryRebound(to: sockaddr.self, capacity: 1) { place in
                bind(socket, place, length) == 0 && getsockname(socket, place, &length) == 0
            }
        }
        precondition(socket >= 0 && isBound, "no free port: \(errno)")
        number = UInt16(bigEndian: address.sin_port)
        var isShared: Int32 = isForServer ? 1 : 0
        setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &isShared, socklen_t(MemoryLayout<Int32>.size))
    }

    /// Some HTTP URLs with different closed ports.
    package static let urls = (0..<6).map { _ in "http://127.0.0.1:\(ClosedPort().number)" }
}
