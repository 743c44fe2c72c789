import MusterJournal
import MusterManager
import MusterModel
import Testing

struct BlindnessDetectorTests {
    private var detector = BlindnessDetector(now: .zero)
    private var state = ComponentSamples.state
    private let lag = Blindness(kind: .lag, count: 11_000, of: 10_000)

    init() { state.policy = Policy() }

    private mutating func check(at second: Int, lagSeconds: Int64) -> SightChange? {
        detector.noteRead(appendedAt: .zero, logTime: Timestamp(milliseconds: lagSeconds * 1000))
        detector.check(BlindnessDetector.Census(), timeSinceFullyRead: .zero, now: .seconds(second))
        return detector.change(for: state, now: .seconds(second))
    }

    @Test mutating func `only a lag of more than a lease is blindness`() {
        #expect(check(at: 20, lagSeconds: 10) == nil)
        #expect(check(at: 21, lagSeconds: 11) == .blinded(lag))
    }

    @Test mutating func `blindness ends after a whole lease without a finding`() {
        state.blind = .init(since: .zero, why: lag)
        #expect(check(at: 20, lagSeconds: 11) == nil)
        #expect(check(at: 21, lagSeconds: 0) == nil)
        #expect(check(at: 30, lagSeconds: 0) == nil)
        #expect(check(at: 31, lagSeconds: 0) == .sighted)
    }
}
