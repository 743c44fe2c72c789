import MusterModel
import MusterReading
import Testing

struct ReadingLagTests {
    private var lag = ReadingLag()

    private func at(_ offset: UInt64) -> SortedMap<Int32, Offset> {
        var positions = SortedMap<Int32, Offset>()
        positions[0] = Offset(offset)
        return positions
    }

    @Test mutating func `a reader that keeps up is told nothing`() {
        lag.note(ends: at(100), at: .seconds(50))
        #expect(lag.notice(at: .seconds(52)) == nil)
        #expect(lag.notice(printedUpTo: at(100), at: .seconds(52)) == nil)
        #expect(lag.needsEnds)
    }

    @Test mutating func `a lag is told every ten seconds, and its end once`() {
        lag.note(ends: at(100), at: .zero)
        #expect(lag.notice(printedUpTo: at(40), at: .seconds(2)) == nil)
        #expect(lag.notice(at: .seconds(4)) == .behind(.seconds(4)))
        #expect(lag.notice(at: .seconds(13)) == nil)
        #expect(lag.notice(at: .seconds(14)) == .behind(.seconds(14)))
        #expect(lag.notice(printedUpTo: at(100), at: .seconds(15)) == nil)
        lag.note(ends: at(120), at: .seconds(15))
        #expect(lag.notice(printedUpTo: at(120), at: .seconds(16)) == .caughtUp)
        lag.note(ends: at(120), at: .seconds(17))
        #expect(lag.notice(printedUpTo: at(120), at: .seconds(17)) == nil)
    }
}
