import MusterList
import MusterTesting
import MusterValues
import Testing

struct SortedNamesTests {
    @Test(arguments: 1...3)
    func `it has the names of a plain set, in their order`(seed: UInt64) {
        var dice = SeededGenerator(seed: seed)
        var (names, plain) = (SortedNames(), Set<NodeID>())
        // It grows to several pages, and shrinks to none.
        for perMille in [800, 300, 0] {
            for _ in 0..<3000 {
                let name = NodeID(unchecked: "node-\(dice.pick(400))")
                let isIncluded = dice.happens(perMille: perMille)
                names.set(name, isIncluded: isIncluded)
                if isIncluded { plain.insert(name) } else { plain.remove(name) }
            }
            #expect(Array(names) == plain.sorted())
            #expect(names.count == plain.count)
        }
    }
}
