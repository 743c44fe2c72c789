import MusterModel
import Testing

struct PartitionerTests {
    /// Values from Apache Kafka's own `UtilsTest.testMurmur2`.
    @Test(
        arguments: [
            ("21", -973_932_308), ("foobar", -790_332_482),
            ("a-little-bit-long-string", -985_981_536),
            ("a-little-bit-longer-string", -1_486_304_829),
            ("lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58_897_971), ("abc", 479_470_107),
        ] as [(String, Int32)])
    func `the partitioner computes the hashes of Kafka's own test`(text: String, hash: Int32) {
        #expect(Int32(bitPattern: Partitioner.hash(Array(text.utf8))) == hash)
    }
}
