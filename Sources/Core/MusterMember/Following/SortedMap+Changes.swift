package import MusterValues

extension SortedMap where Key: Hashable {
    /// Sets or removes many values. Each single insertion would move half of the map.
    ///
    /// - Parameter changes: nil removes the key.
    package mutating func apply(_ changes: [Key: Value?]) {
        if changes.count <= 32 {
            for (key, value) in changes { self[key] = value }
            return
        }
        var merged = Self()
        var rest = changes.keys.sorted()[...]
        func takeChange() {
            let key = rest.removeFirst()
            if case let value?? = changes[key] { _ = merged.append(key, value) }
        }
        for (key, value) in self {
            while let next = rest.first, next < key { takeChange() }
            if rest.first == key { takeChange() } else { _ = merged.append(key, value) }
        }
        while !rest.isEmpty { takeChange() }
        self = merged
    }
}
