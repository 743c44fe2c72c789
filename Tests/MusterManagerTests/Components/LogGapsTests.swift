import MusterManager
import MusterModel
import Testing

struct LogGapsTests {
    private var gaps = LogGaps()

    private mutating func note(_ seconds: Int64..., in partition: Int32 = 0) {
        for second in seconds {
            _ = gaps.note(
                Timestamp(milliseconds: second * 1000), in: TopicPartition(.heartbeats, partition))
        }
    }

    private var seconds: [[Int64]] {
        gaps.all.map { [$0.from.milliseconds / 1000, $0.to.milliseconds / 1000] }
    }

    @Test mutating func `a gap stays until a later one is as long`() {
        note(100, 102, 132, 133, 135)
        #expect(seconds == [[102, 132], [133, 135]])
        note(165)
        #expect(seconds == [[135, 165]])
    }

    @Test mutating func `a partition that is read later adds its gaps in the order of time`() {
        note(100, 120, 130, 131)
        note(90, 95, 110, 125, 131, in: 1)
        #expect(seconds == [[100, 120], [110, 125], [120, 130], [125, 131]])
    }

    @Test mutating func `a known start gives a gap before the first record`() {
        gaps.begin(TopicPartition(.heartbeats, 0), at: .zero)
        note(100)
        #expect(seconds == [[0, 100]])
    }

    @Test mutating func `gaps are found after the clock has gone back`() {
        note(1000, 100, 130)
        #expect(seconds == [[100, 130]])
    }
}
