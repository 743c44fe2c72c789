import Glibc
import MusterRuntime
import Testing

@Suite struct BlockingThreadTests {
    /// For example, a program ends before it has read its input. This process does not ignore
    /// SIGPIPE, like any program that embeds a module of Muster.
    @Test func `a write to a pipe without a reader fails, and does not end the process`() async {
        let code = await withCheckedContinuation { waiting in
            BlockingThread.start {
                var ends: [Int32] = [-1, -1]
                guard pipe(&ends) == 0 else { return waiting.resume(returning: errno) }
                close(ends[0])
                let count = write(ends[1], [1], 1)
                let code = count < 0 ? errno : 0
                close(ends[1])
                waiting.resume(returning: code)
            }
        }
        #expect(code == EPIPE)
    }
}
