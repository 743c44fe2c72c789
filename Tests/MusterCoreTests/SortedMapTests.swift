import MusterModel
import MusterTesting
import Testing

/// Compares `SortedMap` with the dictionary of the standard library.
@Suite struct SortedMapTests {
    /// The keys are sorted, reversed or random. Some are known and some are new.
    @Test func `lookups and updates in any key order give the same results as a dictionary`() {
        var random = SeededGenerator(seed: 7)
        var (map, model) = (SortedMap<Int, Int>(), [Int: Int]())
        var found = 0
        for round in 0..<400 {
            var keys = (0..<8).map { _ in Int(random.next() % 64) }
            if round % 3 == 0 { keys.sort() }
            if round % 3 == 1 { keys.sort(by: >) }
            var (next, place) = (0, 0)
            for key in keys {
                let index = map.place(holding: key, next: &place)
                #expect(index.map { map.values[$0] } == model[key])
                if index != nil { found += 1 }
                let sum = map.update(key, next: &next, default: 0) {
                    $0 += round
                    return $0
                }
                model[key, default: 0] += round
                #expect(sum == model[key])
            }
            if round % 50 == 49 {
                let gone = keys[0]
                map[gone] = nil
                model[gone] = nil
            }
        }
        #expect(found > 1000)
        #expect(map.keys == model.keys.sorted())
        #expect(map.allSatisfy { model[$0.key] == $0.value })
    }
}
