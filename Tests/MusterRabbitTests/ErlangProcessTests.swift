import MusterRabbit
import Testing

struct ErlangProcessTests {
    @Test(.timeLimit(.minutes(30)))
    func `a process that reads nothing is ended when its time is over`() async throws {
        let process = try ErlangProcess(["/bin/sleep", "100000"], environment: [])
        // More than a pipe holds, so the writer waits.
        let request = ErlangTerm.text(String(repeating: "a", count: 1 << 20))
        // The process gets 15 s more than the limit.
        let answer = await process.ask(limit: .seconds(-14)) { _ in request }
        #expect(answer == .failure(.failed("erl has ended")))
    }

    @Test(.timeLimit(.minutes(30)))
    func `a process that ends is explained by what it has printed`() async throws {
        let script = "head -c 1 <&3 >/dev/null; echo no; echo '  boot file' >&2"
        let process = try ErlangProcess(
            ["/bin/sh", "-c", script], environment: ["PATH=/usr/bin:/bin"])
        let answer = await process.ask(limit: .seconds(600)) { _ in .atom("question") }
        #expect(answer == .failure(.failed("erl has ended: no boot file")))
    }
}
