import Glibc

/// The service manager that started this process and waits until it is ready. The protocol is that
/// of systemd's `Type=notify`, which other service managers can use, too.
///
/// Each message is one datagram to the socket in `NOTIFY_SOCKET` (sd_notify(3)): a path, or a name
/// in the abstract namespace, which begins with `@`. If no process listens, the message is lost.
package struct Supervisor: Sendable {
    private let socket: String

    /// - Returns: nil if no supervisor asked for messages.
    package init?(environment: [String: String]) {
        guard let socket = environment["NOTIFY_SOCKET"],
            socket.hasPrefix("/") || socket.hasPrefix("@"),
            socket.utf8.count > 1, socket.utf8.count < Self.lengthMax
        else { return nil }
        self.socket = socket
    }

    /// A message. Several of its lines may be sent in one datagram.
    package enum Word: String, Sendable {
        /// The service works. Services that depend on it may start.
        case ready = "READY=1\nSTATUS=working"
        /// The service was asked to stop and is stopping.
        case stopping = "STOPPING=1\nSTATUS=stopping in order"
    }

    /// Sends a message without waiting.
    ///
    /// If the queue of the socket is full, a separate thread waits until it can send `ready`.
    /// Without this message, a unit that has no time limit for its start would never become active.
    ///
    /// - Returns: whether a process listens.
    @discardableResult
    package func tell(_ word: Word) -> Bool {
        let error = send(word, Int32(MSG_DONTWAIT))
        if error == EAGAIN, word == .ready { BlockingThread.start { _ = send(word, 0) } }
        return error == 0 || error == EAGAIN
    }

    private static let sendBuffer: Int32 = 8 << 20
    /// The maximum length of a socket's name.
    private static let lengthMax = MemoryLayout.size(ofValue: sockaddr_un().sun_path)

    /// - Returns: the error code; 0 if the socket accepted the message.
    private func send(_ word: Word, _ flags: Int32) -> Int32 {
        let descriptor = Glibc.socket(
            AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return errno }
        defer { close(descriptor) }
        // A large send buffer, so that the buffer of this process cannot delay the message.
        var room = Self.sendBuffer
        setsockopt(
            descriptor, SOL_SOCKET, SO_SNDBUF, &room, socklen_t(MemoryLayout<Int32>.size))
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        var name = Array(socket.utf8)
        // A name in the abstract namespace begins with a zero byte.
        if name[0] == UInt8(ascii: "@") { name[0] = 0 }
        let length = MemoryLayout<sockaddr_un>.offset(of: \.sun_path).map { $0 + name.count } ?? 0
        // The address and the bytes stay on this stack until the call returns.
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
        let bytes = Array(word.rawValue.utf8)
        while true {
            let sent = withUnsafePointer(to: &address) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                    sendto(
                        descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL) | flags,
                        address, socklen_t(length))
                }
            }
            if sent == bytes.count { return 0 }
            if errno != EINTR { return errno }
        }
    }
}
