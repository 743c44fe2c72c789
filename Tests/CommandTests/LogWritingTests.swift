import MusterModel
import Testing
import muster

/// What a reader says of a log to which no manager writes.
struct LogWritingTests {
    @Test func `a full disk is named, and nobody is told to start a manager`() {
        let writing = LogWriting(url: "sqlite:/var/muster.db", free: 4096)
        #expect(writing.fullDisk?.contains("free some space") == true)
        #expect(!writing.silence(since: .zero).contains("start one"))
    }

    @Test(arguments: [nil, 1 << 30] as [UInt64?])
    func `both causes are named if the disk is not known to be full`(free: UInt64?) {
        let writing = LogWriting(url: "sqlite:/var/muster.db", free: free)
        let sentence = writing.silence(since: .zero)
        #expect(writing.fullDisk == nil)
        #expect(sentence.contains("start one") && sentence.contains("cannot write"))
    }
}
