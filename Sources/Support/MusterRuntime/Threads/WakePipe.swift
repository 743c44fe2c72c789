import Glibc

/// A pipe on which one thread waits until another thread calls `ring`, or a C library writes to it.
///
/// Thread: `wait` on one thread; `ring` on any thread. Owner of the descriptors: this object, which
/// closes them with its last reference.
package final class WakePipe: Sendable {
    /// The waiting thread polls this descriptor.
    package let readEnd: Int32
    /// A C library can write to this descriptor to end the wait.
    package let writeEnd: Int32

    package init() {
        var ends: [Int32] = [-1, -1]
        precondition(pipe(&ends) == 0, "no pipe could be made: error \(errno)")
        for end in ends {
            _ = fcntl(end, F_SETFL, O_NONBLOCK)
            _ = fcntl(end, F_SETFD, FD_CLOEXEC)
        }
        (readEnd, writeEnd) = (ends[0], ends[1])
    }

    deinit {
        close(readEnd)
        close(writeEnd)
    }

    /// Ends the current wait, or the next one if no thread waits.
    package func ring() {
        var byte: UInt8 = 1
        // The write fails only if the pipe is full. Then the waiting thread wakes up anyway.
        _ = write(writeEnd, &byte, 1)
    }

    /// Waits until `ring` is called or the time limit is reached. It may also return earlier.
    ///
    /// - Parameters:
    ///   - limit: nil waits without a limit.
    ///   - other: a second descriptor that ends the wait when it is readable. Its content is read
    ///     and discarded. Negative: none.
    package func wait(atMost limit: Duration?, or other: Int32 = -1) {
        var descriptors = [
            pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0),
            pollfd(fd: other, events: Int16(POLLIN), revents: 0),
        ]
        _ = poll(&descriptors, 2, limit.map(Self.milliseconds) ?? -1)
        for descriptor in descriptors where descriptor.revents != 0 { Self.drain(descriptor.fd) }
    }

    private static func drain(_ descriptor: Int32) {
        withUnsafeTemporaryAllocation(byteCount: 4096, alignment: 8) { buffer in
            while read(descriptor, buffer.baseAddress, buffer.count) == buffer.count {}
        }
    }

    /// Rounds up, so that the wait does not end before the limit.
    private static func milliseconds(_ limit: Duration) -> Int32 {
        let length = min(max(limit, .zero), .seconds(1_000_000)) / .milliseconds(1)
        return Int32(length.rounded(.up))
    }
}
