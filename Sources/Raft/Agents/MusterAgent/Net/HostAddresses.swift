internal import Dispatch
internal import Glibc
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// The addresses of hosts, to compare them.
package enum HostAddresses {
    /// The addresses of all these hosts in their IPv6 form, as far as they are found in time.
    ///
    /// `getaddrinfo` has no time limit and takes many seconds if no name server answers. It
    /// therefore runs on its own thread, which may end later than this call.
    package static func find(_ hosts: [String], within limit: Duration) async -> Set<[UInt8]> {
        await BlockingThread.run {
            let found = Mutex<Set<[UInt8]>>([])
            let end = DispatchSemaphore(value: 0)
            BlockingThread.start {
                for host in hosts {
                    let addresses = ask(host)
                    found.withLock { $0.formUnion(addresses) }
                }
                end.signal()
            }
            // What is found until then counts in any case.
            _ = end.wait(timeout: .now() + .milliseconds(Int(limit.milliseconds)))
            return found.withLock { $0 }
        }
    }

    /// Blocks its thread until there is an answer.
    private static func ask(_ host: String) -> [[UInt8]] {
        var hints = addrinfo()
        hints.ai_family = AF_INET6
        hints.ai_flags = AI_V4MAPPED | AI_ALL
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list = hints.ai_next
        guard getaddrinfo(host, nil, &hints, &list) == 0, let list else { return [] }
        defer { freeaddrinfo(list) }
        return sequence(first: list) { $0.pointee.ai_next }.map { entry in
            entry.pointee.ai_addr.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) {
                withUnsafeBytes(of: $0.pointee.sin6_addr) { Array($0) }
            }
        }
    }
}
