import MusterMember
import MusterValues
import Testing

struct SortedChangesTests {
    @Test(arguments: [1, 32, 33, 500])
    func `changes that are merged have the effect of single ones`(count: Int) {
        var (merged, single) = (SortedMap<Int, Int>(), SortedMap<Int, Int>())
        for round in 1...6 {
            var changes: [Int: Int?] = [:]
            for step in 0..<count {
                let key = (step * 7 + round * 131) % 601
                changes[key] = .some((step + round).isMultiple(of: 3) ? nil : round)
            }
            merged.apply(changes)
            for (key, value) in changes { single[key] = value }
            #expect(merged == single)
        }
    }
}
