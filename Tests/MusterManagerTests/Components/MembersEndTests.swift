import MusterManager
import MusterModel
import Testing

struct MembersEndTests {
    private var end = MembersEnd()

    private mutating func append(_ offsets: UInt64...) {
        for offset in offsets { end.noteAppended(at: Offset(offset)) }
    }

    /// Whether each of these reports leads to a refill.
    private mutating func report(_ ends: UInt64..., inFlight: UInt64 = 0, journal: UInt64 = 1)
        -> [Bool]
    {
        ends.map {
            end.needsRefill(
                endingAt: Offset($0), inFlight: inFlight, journal: Offset(journal))
        }
    }

    @Test mutating func `a report that is older or newer than the own appends is no change`() {
        append(7, 8, 9)
        let answers = report(8) + report(12, inFlight: 2)
        append(11, 10)
        let later = report(12)
        #expect(answers + later == [false, false, false])
    }

    @Test mutating func `an idle partition that begins anew is refilled once`() {
        append(7)
        let answers = report(8, 0, 0)
        #expect(answers == [false, true, false])
    }

    @Test mutating func `a partition that begins anew and grows past its old end is refilled`() {
        append(0, 1, 0, 1, 2)
        let answers = report(3)
        #expect(answers == [true])
    }

    @Test mutating func `records of others lead to three refills, and to more after a decision`() {
        var answers: [Bool] = []
        for round in 0..<4 as Range<UInt64> {
            append(round * 10)
            answers += report(round * 10 + 5)
        }
        answers += report(35, journal: 2)
        #expect(answers == [true, true, true, false, true])
    }
}
