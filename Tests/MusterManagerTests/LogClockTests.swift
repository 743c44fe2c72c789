import MusterLog
import MusterManager
import MusterModel
import Testing

/// The time of the log as a manager determines it from the records.
@Suite struct LogClockTests {
    private let noon = Timestamp(milliseconds: 1_000_000)

    @Test func `the clock needs a first record and then advances without further records`() {
        var clock = LogClock()
        #expect(clock.time(.seconds(5)) == nil)
        clock.note(noon, isLive: true, now: .seconds(5))
        #expect(clock.time(.seconds(5)) == noon)
        #expect(clock.time(.seconds(7)) == noon + .seconds(2))
    }

    @Test func `an old record does not set the clock back`() {
        var clock = LogClock()
        clock.note(noon, isLive: true, now: .seconds(5))
        clock.note(noon + .milliseconds(-60_000), isLive: false, now: .seconds(6))
        #expect(clock.time(.seconds(6)) == noon + .seconds(1))
        clock.note(noon + .seconds(3), isLive: false, now: .seconds(6))
        #expect(clock.time(.seconds(6)) == noon + .seconds(3))
    }

    @Test func `one writer with a wrong clock does not move the time, but heartbeats do`() {
        var clock = LogClock()
        let hour = Duration.seconds(3600)
        clock.note(noon, isLive: true, from: .others, now: .zero)
        clock.note(noon, isLive: true, from: .managers, now: .zero)
        clock.note(noon + hour, isLive: true, from: .others, now: .seconds(1))
        #expect(clock.time(.seconds(1)) == noon + .seconds(1))
        #expect(clock.moment(of: noon + hour, after: .zero, now: .seconds(1)) == noon + .seconds(1))
        #expect(
            clock.moment(of: noon + .seconds(9), after: .zero, now: .seconds(1)) == noon
                + .seconds(9))
        // The last decision vouches for a time that is far ahead only of this manager's clock.
        #expect(
            clock.moment(of: noon + hour, after: noon + hour - .seconds(7), now: .seconds(1))
                == noon + hour)
        clock.note(noon + .seconds(2), isLive: true, from: .heartbeats, now: .seconds(2))
        clock.note(noon + hour, isLive: true, from: .managers, now: .seconds(3))
        #expect(clock.time(.seconds(3)) == noon + .seconds(3))
        // The log's own clock has moved forward.
        clock.note(noon + hour, isLive: true, from: .heartbeats, now: .seconds(4))
        #expect(clock.time(.seconds(4)) == noon + hour)
        // There are no more heartbeats, so the records of managers determine the time.
        clock.note(noon, isLive: true, from: .managers, now: .seconds(70))
        #expect(clock.time(.seconds(70)) == noon)
    }

    @Test func `a new record sets the clock back if the log's clock went back`() {
        var clock = LogClock()
        clock.note(noon, isLive: true, now: .seconds(5))
        clock.note(noon + .milliseconds(-60_000), isLive: true, now: .seconds(6))
        #expect(clock.time(.seconds(7)) == noon + .seconds(-59))
    }

    @Test func `a heartbeat that is read late does not date later inputs back`() {
        var clock = LogClock()
        clock.note(Timestamp(milliseconds: 100_000), isLive: true, now: .seconds(100))
        clock.note(Timestamp(milliseconds: 100_990), isLive: true, now: .seconds(101))
        clock.note(Timestamp(milliseconds: 135_000), isLive: true, now: .seconds(150))
        let appended = Timestamp(milliseconds: 165_000)
        #expect(clock.moment(of: appended, after: .zero, now: .seconds(165)) == appended)
    }
}
