internal import Glibc
internal import Synchronization

/// Finds addresses for the servers of a check.
package enum FreeAddress {
    /// By default, Linux gives lower ports to outgoing connections. One of those could take a port
    /// before its server starts.
    private static let firstPort = 61_000
    private static let pairCount = 2_000
    /// Pairs are tried in turn, so that two servers that have not started get different ones.
    private static let turn = Atomic(Int.random(in: 0..<pairCount))

    /// An address of this machine whose port and the next one are free: some stores use two.
    ///
    /// - Returns: `127.0.0.1:PORT`; nil if there is none.
    package static func find() -> String? {
        for _ in 0..<pairCount {
            let pair = turn.add(1, ordering: .relaxed).newValue % pairCount
            let port = UInt16(firstPort + 2 * pair)
            if isFree(port) && isFree(port + 1) { return "127.0.0.1:\(port)" }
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
