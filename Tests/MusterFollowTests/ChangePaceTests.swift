import MusterFollow
import Testing

struct ChangePaceTests {
    /// The times in milliseconds at which the list goes out.
    private func sendings(ofChangesAt times: [Int]) -> [Int] {
        var (pace, sent) = (ChangePace(), [Int]())
        let changes = Set(times)
        for now in 0...(times.max() ?? 0) + 5000 {
            if changes.contains(now) { pace.noteChange(at: .milliseconds(now)) }
            guard let due = pace.due, due <= .milliseconds(now) else { continue }
            pace.noteSent()
            sent.append(now)
        }
        return sent
    }

    @Test func `single changes go out at once`() {
        #expect(sendings(ofChangesAt: [0, 300, 5000]) == [0, 300, 5000])
    }

    @Test func `a burst goes out at its beginning and after its end`() {
        #expect(sendings(ofChangesAt: Array(0..<500)) == [0, 699])
    }

    @Test func `a thousand changes in ten seconds go out a few times`() {
        let sent = sendings(ofChangesAt: (0..<1000).map { $0 * 10 })
        #expect(sent == [0, 1010, 3020, 7030, 10_190])
    }
}
