import Foundation
import Glibc
import MusterRuntime
import Testing

@Suite(.timeLimit(.minutes(30)))
struct ChildProcessTests {
    /// Runs a program until it ends. Returns its process ID and its output.
    private func run(
        _ words: [String], environment: [String] = [], in company: ChildProcess.Company = .group
    ) throws -> (process: pid_t, text: String) {
        let process = try ChildProcess(
            words, environment: environment, streams: (.nothing, .pipe, .nothing), in: company)
        defer { close(process.pipes.output) }
        let output = try FileContent.read(from: process.pipes.output, upTo: .max)
        #expect(process.waitForEnd() == .exited(0))
        return (process.id, String(decoding: output, as: UTF8.self))
    }

    @Test(arguments: [(ChildProcess.Company.group, false), (.session, true)])
    func `a child has its own process group or session, and no blocked or ignored signals`(
        _ company: ChildProcess.Company, _ hasSession: Bool
    ) async throws {
        // No other test uses this signal.
        signal(SIGUSR2, SIG_IGN)
        defer { signal(SIGUSR2, SIG_DFL) }
        let (process, text) = try await withCheckedThrowingContinuation { waiting in
            // This thread blocks SIGPIPE.
            BlockingThread.start {
                waiting.resume(
                    with: Result { try run(["/bin/cat", "/proc/self/status"], in: company) })
            }
        }
        var found: [Substring: Substring] = [:]
        for line in text.split(separator: "\n") {
            let words = line.split(whereSeparator: \.isWhitespace)
            if words.count > 1 { found[words[0]] = words[1] }
        }
        #expect(found["NSpgid:"] == "\(process)")
        #expect((found["NSsid:"] == "\(process)") == hasSession)
        // The C library reserves the signals 32 and 33.
        let signals = { (name: Substring) in
            found[name].flatMap { UInt64($0, radix: 16) }.map { $0 & 0x7FFF_FFFF }
        }
        #expect(signals("SigBlk:") == 0)
        #expect(signals("SigIgn:") == 0)
    }

    @Test func `a start waits for a program that is open for writing, but not forever`() throws {
        let place = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        try FileManager.default.copyItem(atPath: "/bin/true", toPath: place.path())
        defer { unlink(place.path()) }
        let writer = open(place.path(), O_WRONLY | O_CLOEXEC)
        let problem = #expect(throws: SystemError.self) { try run([place.path()]) }
        #expect(problem?.code == ETXTBSY)
        close(writer)
        // On a busy machine, the file may be closed too late for the first starts.
        let isStarted = (0..<50).contains { _ in
            let writer = open(place.path(), O_WRONLY | O_CLOEXEC)
            BlockingThread.start {
                _ = poll(nil, 0, 50)
                close(writer)
            }
            return (try? run([place.path()]))?.text == ""
        }
        #expect(isStarted)
    }

    @Test func `a child has only the given environment variables`() throws {
        let (_, text) = try run(["/usr/bin/env"], environment: ["A=1", "B=$(touch x) 2"])
        #expect(text == "A=1\nB=$(touch x) 2\n")
    }

    @Test func `the error for a missing program has the reason`() {
        let problem = #expect(throws: SystemError.self) {
            _ = try run(["/nowhere/program"])
        }
        #expect(problem?.code == ENOENT && problem?.description == "No such file or directory")
    }

    @Test func `running processes are found by a variable, except this process`() throws {
        let mark = "MUSTER_TEST_MARK=\(UUID().uuidString)"
        let process = try ChildProcess(
            ["/bin/sleep", "6000"], environment: ["A=1", mark],
            streams: (.nothing, .nothing, .nothing),
            in: .session)
        // Directly after the start, a process does not show its variables yet.
        var found: [pid_t] = []
        for _ in 0..<30_000 where found.isEmpty {
            _ = poll(nil, 0, 10)
            found = ProcessTable.processes { $0.contains(mark) }
        }
        let others = ProcessTable.processes { $0.contains(mark + "x") }
        process.signalGroup(SIGKILL)
        #expect(process.waitForEnd() == .signalled(SIGKILL))
        #expect(found == [process.id])
        #expect(others == [])
        #expect(ProcessTable.processes { $0.contains(mark) } == [])
        // This process has variables, too, but it is not in the result.
        #expect(!ProcessTable.processes { !$0.isEmpty }.contains(getpid()))
    }
}
