import MusterModel
import Testing

struct NumbersTests {
    /// A journal from another source may contain any number. Reading such a number must not
    /// overflow.
    @Test func `the successor of the largest number is the largest number`() {
        #expect(Offset(7).next == Offset(8))
        #expect(Offset(.max).next == Offset(.max))
        #expect(Incarnation(.max).next == Incarnation(.max))
    }

    /// Durations of up to 604,462,909 ms are converted in a faster way.
    @Test(
        arguments: [0, 1, 999, 604_462_909, 604_462_910, 1 << 62] as [Int64], [1, -1] as [Int64])
    func `durations are cut to whole milliseconds`(count: Int64, sign: Int64) {
        let length = Timestamp(milliseconds: count * sign) - Timestamp.zero
        #expect(length == .milliseconds(count * sign))
        #expect(length.milliseconds == count * sign)
        #expect((length + .nanoseconds(999_999 * sign)).milliseconds == count * sign)
    }
}
