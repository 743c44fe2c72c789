import Foundation
import MusterReleases
import Testing

/// Repeats the commands whose answers were recorded when the logs of released versions were frozen.
@Suite(.timeLimit(.minutes(30))) struct AnswersTests {
    @Test func `there is at least one release with a log`() {
        #expect(!FrozenRelease.all.isEmpty && !FrozenRelease.logs.isEmpty)
    }

    @Test(arguments: FrozenRelease.logs)
    func `the log of a released version gives the recorded answers`(_ log: FrozenLog) async throws {
        let lines = try log.release.unpacked("\(log.name).answers").split(separator: 0x0A)
        let first = try #require(lines.first)
        let head = try #require(JSONSerialization.jsonObject(with: first) as? [String: Any])
        try await log.withCopy { program in
            var program = program
            program.now = try #require(head["now"] as? Int64)
            for line in lines.dropFirst() {
                let (words, found) = try await differences(from: line, of: log, program)
                #expect(found.isEmpty, "\(words): \(found.prefix(10))")
            }
        }
    }

    private func differences(from line: Data, of log: FrozenLog, _ program: Program) async throws
        -> (words: [String], found: [String])
    {
        if log.hasLists {
            let earlier = try ListAnswer(line: line)
            let answer = try await ListAnswer(to: earlier.words, by: program)
            return (earlier.words, answer.differences(from: earlier))
        }
        let earlier = try Answer(line: line)
        let answer = try await Answer(to: earlier.words, by: program)
        return (earlier.words, answer.differences(from: earlier))
    }
}
