import MusterModel
import MusterViews
import Testing

/// When the end of a copy is predicted.
struct CopyEstimateTests {
    /// The end of a copy of 1000 bytes whose attempt began at second 100. Times are in seconds.
    private func end(bytes: UInt64, moved: Int64, now: Int64) throws -> Int64? {
        func time(_ second: Int64) -> Timestamp { Timestamp(milliseconds: second * 1000) }
        let progress = CopyProgress(group: try GroupID("g1"), bytes: bytes, bytesTotal: 1000)
        return CopyEstimate.end(
            of: NodeEvidence.Copy(progress: progress, moved: time(moved)), began: time(100),
            now: time(now), lease: .seconds(10)
        ).map { $0.milliseconds / 1000 }
    }

    @Test func `the end follows from the bytes of the current attempt`() throws {
        #expect(try end(bytes: 250, moved: 110, now: 112) == 140)
    }

    @Test func `a stalled copy has no end`() throws {
        #expect(try end(bytes: 250, moved: 110, now: 121) == nil)
    }

    @Test func `the bytes of an earlier attempt are no progress`() throws {
        #expect(try end(bytes: 250, moved: 99, now: 101) == nil)
    }

    @Test func `no end is predicted without bytes, and none in the past`() throws {
        #expect(try end(bytes: 0, moved: 110, now: 110) == nil)
        #expect(try end(bytes: 990, moved: 110, now: 115) == nil)
    }
}
