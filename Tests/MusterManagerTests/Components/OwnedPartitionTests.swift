import MusterManager
import MusterModel
import Testing

struct OwnedPartitionTests {
    @Test func `a partition has not caught up before the journal is read`() {
        var partition = ComponentSamples.partition(checkpoint: 45, end: 45)
        #expect(!partition.isCaughtUp)
        partition.beginPublishing(listener: 1)
        #expect(partition.isCaughtUp)
    }

    @Test func `a partition has not caught up while inputs after the checkpoint are unread`() {
        var partition = ComponentSamples.partition(checkpoint: 40, end: 45)
        partition.beginPublishing(listener: 1)
        #expect(partition.positions[ComponentSamples.requests] == Offset(40))
        #expect(!partition.isCaughtUp)
    }
}
