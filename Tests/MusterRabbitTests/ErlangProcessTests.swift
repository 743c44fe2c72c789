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
        #expect(answer == .failure(.failed("erl gave no answer in time, and was ended")))
    }

    @Test(.timeLimit(.minutes(30)))
    func `a process that ends is explained by what it has printed`() async throws {
        let script = "head -c 1 <&3 >/dev/null; echo no; echo '  boot file' >&2"
        let process = try ErlangProcess(
            ["/bin/sh", "-c", script], environment: ["PATH=/usr/bin:/bin"])
        let answer = await process.ask(limit: .seconds(600)) { _ in .atom("question") }
        #expect(answer == .failure(.failed("erl has ended: no boot file")))
    }

    @Test(.timeLimit(.minutes(30)))
    func `warnings do not disturb an answer`() async throws {
        // The answer to the first request: {Number, {value, ok}}, with its length.
        let frame = #"\000\000\000\022\203\150\002\141\001\150\002\167\005value\167\002ok"#
        let script =
            "head -c 1 <&3 >/dev/null; echo 'Warning: deprecated'; echo '=WARNING REPORT=' >&2; "
            + "printf '\(frame)' >&4; cat <&3 >/dev/null"
        let process = try ErlangProcess(
            ["/bin/sh", "-c", script], environment: ["PATH=/usr/bin:/bin"])
        let answer = await process.ask(limit: .seconds(600)) { _ in .atom("question") }
        #expect(answer == .success(.atom("ok")))
    }
}
