import MusterManager
import Testing

struct ProofNeedsTests {
    private var needs = ProofNeeds()

    @Test mutating func `the shortest lease counts as long as any cluster has it`() {
        for (index, seconds) in [10, 1, 1].enumerated() { needs.note(.seconds(seconds), of: index) }
        needs.note(nil, of: 1)
        #expect(needs.shortestLease == .seconds(1))
        needs.note(.seconds(20), of: 2)
        #expect(needs.shortestLease == .seconds(10))
        for index in 0..<3 { needs.note(nil, of: index) }
        #expect(needs.shortestLease == nil)
    }

    @Test mutating func `a gap affects the clusters whose lease is less than twice as long`() {
        needs.note(.seconds(10), of: 0)
        needs.note(.seconds(2), of: 2)
        #expect(needs.clusters(affectedByGapOf: .seconds(1)) == [])
        #expect(needs.clusters(affectedByGapOf: .seconds(5)) == [2])
        #expect(needs.clusters(affectedByGapOf: .seconds(6)) == [0, 2])
    }
}
