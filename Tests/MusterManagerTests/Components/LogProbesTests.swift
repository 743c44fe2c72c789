import MusterLog
import MusterManager
import MusterModel
import MusterWire
import Testing

struct LogProbesTests {
    private var probes = LogProbes()
    private var effects = LoopEffectBuffer()
    private let first = TopicPartition(.heartbeats, 0)
    private let second = TopicPartition(.heartbeats, 1)
    private let lease = Duration.seconds(4)

    /// - Returns: the tokens of the appends.
    private mutating func send(at seconds: Int) -> [UInt64] {
        probes.sendWhatIsDue(
            lease: lease, ProbeRecord(manager: .zero), now: .seconds(seconds), &effects)
        return effects.takeAll().compactMap {
            if case .append(let token, _) = $0 { token } else { nil }
        }
    }

    @Test mutating func `a proof needs the acknowledgement and the reading of every partition`() {
        probes.noteRead(first, upTo: .zero)
        probes.noteRead(second, upTo: .zero)
        let tokens = send(at: 10)
        _ = probes.acknowledge(tokens[0], at: Offset(3))
        probes.noteRead(second, upTo: Offset(9))
        #expect(probes.provenAt == nil)
        _ = probes.acknowledge(tokens[1], at: Offset(8))
        probes.noteRead(first, upTo: Offset(3))
        #expect(probes.provenAt == nil)
        probes.noteRead(first, upTo: Offset(4))
        #expect(probes.provenAt == .seconds(10))
    }

    @Test mutating func `a late probe proves only the time at which it left`() {
        probes.noteRead(first, upTo: .zero)
        let tokens = send(at: 10)
        #expect(send(at: 40) == [])
        #expect(probes.nextDue(lease: lease) == nil)
        _ = probes.acknowledge(tokens[0], at: .zero)
        probes.noteRead(first, upTo: Offset(1))
        #expect(probes.provenAt == .seconds(10))
        #expect(send(at: 40).count == 1)
    }

    @Test mutating func `probes go on while the reader lags, and prove their times in turn`() {
        probes.noteRead(first, upTo: .zero)
        for time in 0..<5 {
            let tokens = send(at: time)
            _ = probes.acknowledge(tokens[0], at: Offset(UInt64(time)))
        }
        probes.noteRead(first, upTo: Offset(3))
        #expect(probes.provenAt == .seconds(2))
    }

    @Test mutating func `a failed probe proves nothing, and the next follows in its time`() {
        probes.noteRead(first, upTo: .zero)
        let tokens = send(at: 10)
        let isProbe = probes.fail(tokens[0], .unavailable(log: "test", reason: "away"), &effects)
        probes.noteRead(first, upTo: Offset(5))
        #expect(isProbe)
        #expect(probes.provenAt == nil)
        #expect(probes.nextDue(lease: lease) == .seconds(11))
    }

    @Test mutating func `a reader beyond the end of a recreated partition proves nothing`() {
        probes.noteRead(first, upTo: Offset(900))
        let tokens = send(at: 10)
        _ = probes.acknowledge(tokens[0], at: .zero)
        #expect(probes.provenAt == nil)
    }
}
