internal import Glibc
internal import MusterRuntime
internal import Synchronization

/// Lets a client finish sending a request that was refused before its body.
///
/// If a socket is closed with unread input, the kernel resets the connection. A client that is still sending then
/// gets an error instead of the response. So the input is read and dropped for a while, as other web servers do.
final class LingeringClose: Sendable {
    private let count = Mutex(0)

    /// Further sockets are closed at once.
    private static let socketsMax = 32
    private static let timeMax = Duration.seconds(5)

    /// Keeps a socket open that its owner is about to close.
    func keepOpen(_ descriptor: Int32) {
        let copy = count.withLock { count -> Int32 in
            let copy = count < Self.socketsMax ? fcntl(descriptor, F_DUPFD_CLOEXEC, 0) : -1
            if copy >= 0 { count += 1 }
            return copy
        }
        if copy < 0 { return }
        BlockingThread.start { [self] in
            Self.dropInput(of: copy)
            close(copy)
            count.withLock { $0 -= 1 }
        }
    }

    private static func dropInput(of descriptor: Int32) {
        let end = ContinuousClock.now + timeMax
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        var waiting = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        while .now < end {
            if poll(&waiting, 1, 500) <= 0 { continue }
            if recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT)) <= 0 { return }
        }
    }
}
