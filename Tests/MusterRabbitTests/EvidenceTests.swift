import MusterModel
import MusterRabbit
import Testing

/// What proves that a copy keeps up, and that a queue is deleted.
struct EvidenceTests {
    private let a = NodeID(unchecked: "a")
    private let b = NodeID(unchecked: "b")
    private let c = NodeID(unchecked: "c")
    private let orders = GroupID(unchecked: "orders")

    @Test func `a copy counts only when it has reached a position of its group`() {
        var progress = GroupProgress()
        progress.note(100, reached: [a: 100, b: 0], silent: [c], now: .seconds(1))
        #expect(progress.copies == [a])
        progress.note(120, reached: [a: 120, b: 99, c: 100], silent: [], now: .seconds(2))
        #expect(progress.copies == [a, c])
        // What the group had long ago proves nothing.
        progress.note(500, reached: [a: 500, b: 120, c: 120], silent: [], now: .seconds(60))
        #expect(progress.copies == [a])
    }

    @Test func `a proof ends at once if its holder is gone or has less`() {
        var progress = GroupProgress()
        progress.note(100, reached: [a: 100, b: 100, c: 100], silent: [], now: .seconds(1))
        progress.note(100, reached: [a: 100, b: 3], silent: [], now: .seconds(2))
        #expect(progress.copies == [a])
    }

    @Test func `without a writer, no copy is proved and none falls behind`() {
        var progress = GroupProgress()
        progress.note(100, reached: [a: 100, b: 100, c: 5], silent: [], now: .zero)
        for second in 1...30 {
            progress.note(nil, reached: [c: 5], silent: [b, c], now: .seconds(second))
        }
        #expect(progress.copies == [b])
    }

    /// The second of the first look that proves the deletion; nil if none does within a minute.
    private func deletion(
        witnesses: [NodeID], of brokers: Int, keptDisk: NodeID, running: [NodeID] = [],
        isKnown: (Int) -> Bool = { _ in false }
    ) -> Int? {
        var watch = DeletionWatch()
        return (0..<60).first { second in
            let seen = DeletionWatch.Witnesses(
                brokers: witnesses, groups: isKnown(second) ? [orders] : [])
            return watch.note(
                [orders], by: seen, of: brokers, hasKeptDisk: { $0 == keptDisk },
                runningHosts: { _ in running }, now: .seconds(second)) == [orders]
        }
    }

    @Test func `a majority of the brokers proves a deletion at once, and fewer need time`() {
        #expect(deletion(witnesses: [a, b], of: 3, keptDisk: a) == 0)
        #expect(deletion(witnesses: [a], of: 3, keptDisk: a) == 10)
        #expect(deletion(witnesses: [a], of: 1, keptDisk: a) == 10)
        #expect(deletion(witnesses: [a], of: 1, keptDisk: a) { $0 % 5 == 0 } == nil)
    }

    @Test func `a broker that is cut off from a running member proves no deletion`() {
        #expect(deletion(witnesses: [a], of: 3, keptDisk: a, running: [a, b]) == nil)
        #expect(deletion(witnesses: [a], of: 3, keptDisk: a, running: [a]) == 10)
        #expect(deletion(witnesses: [a, b], of: 3, keptDisk: a, running: [a, b, c]) == 0)
    }

    @Test func `brokers on new disks prove no deletion`() {
        #expect(deletion(witnesses: [a, b], of: 2, keptDisk: c) == nil)
    }
}
