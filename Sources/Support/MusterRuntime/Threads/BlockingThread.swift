import Glibc

/// Threads for blocking C calls, which must never run on the cooperative pool.
package enum BlockingThread {
    /// Runs `body` on a new thread. The thread ends when `body` returns.
    ///
    /// SIGPIPE is blocked on these threads, because it would end a program that embeds this
    /// library. A write to a pipe or a socket without a reader fails with `EPIPE` instead. A
    /// pending SIGPIPE is discarded when the thread ends.
    package static func start(_ body: @escaping @Sendable () -> Void) {
        // Owner of the box: the new thread. It takes the box and releases it when `body` has
        // returned.
        let box = Unmanaged.passRetained(Body(body))
        var attributes = pthread_attr_t()
        pthread_attr_init(&attributes)
        defer { pthread_attr_destroy(&attributes) }
        pthread_attr_setdetachstate(&attributes, Int32(PTHREAD_CREATE_DETACHED))
        var thread = pthread_t()
        let code = pthread_create(
            &thread, &attributes,
            { argument in
                var signals = sigset_t()
                sigemptyset(&signals)
                sigaddset(&signals, SIGPIPE)
                pthread_sigmask(SIG_BLOCK, &signals, nil)
                if let argument {
                    Unmanaged<Body>.fromOpaque(argument).takeRetainedValue().run()
                }
                return nil
            }, box.toOpaque())
        precondition(code == 0, "no thread could be made: error \(code)")
    }

    private final class Body: Sendable {
        let run: @Sendable () -> Void
        init(_ run: @escaping @Sendable () -> Void) { self.run = run }
    }
}
