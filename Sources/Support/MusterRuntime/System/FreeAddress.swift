internal import Glibc

/// Finds addresses for the servers of a check.
package enum FreeAddress {
    /// An address of this machine whose port and the next one are free: some stores use two.
    ///
    /// - Returns: `127.0.0.1:PORT`; nil if there is none.
    package static func find() -> String? {
        for _ in 0..<100 {
            guard let (first, port) = bind(0), port < .max else { continue }
            defer { close(first) }
            guard let (second, _) = bind(port + 1) else { continue }
            close(second)
            return "127.0.0.1:\(port)"
        }
        return nil
    }

    private static func bind(_ port: UInt16) -> (descriptor: Int32, port: UInt16)? {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | O_CLOEXEC, 0)
        guard descriptor >= 0 else { return nil }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { place in
                Glibc.bind(descriptor, place, size) == 0
                    && getsockname(descriptor, place, &size) == 0
            }
        }
        if isBound { return (descriptor, UInt16(bigEndian: address.sin_port)) }
        close(descriptor)
        return nil
    }
}
