internal import Glibc
internal import Synchronization

/// Finds addresses for the servers of a check.
package enum FreeAddress {
    /// By default, Linux gives lower ports to outgoing connections. One of those could take a port
    /// before its server starts.
    private static let firstPort = 61_000
    private static let portCount = 4_000
    /// Ports are tried in turn, so that two servers that have not started get different ones.
    private static let turn = Atomic(Int.random(in: 0..<portCount))

    /// An address of this machine whose port is the first of so many free ones, at most 100.
    ///
    /// - Returns: `127.0.0.1:PORT`; nil if there is none.
    package static func find(ports: Int = 2) -> String? {
        for _ in 0..<portCount / ports {
            let port = firstPort + turn.add(ports, ordering: .relaxed).oldValue % portCount
            if (port..<port + ports).allSatisfy({ isFree(UInt16($0)) }) {
                return "127.0.0.1:\(port)"
            }
        }
        return nil
    }

    private static func isFree(_ port: UInt16) -> Bool {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | O_CLOEXEC, 0)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        return withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { place in
                bind(descriptor, place, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
    }
}
