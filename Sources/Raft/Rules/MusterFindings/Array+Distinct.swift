extension Array where Element: Comparable {
    /// Each element once, in order.
    var distinct: [Element] {
        sorted().reduce(into: []) { result, element in
            if result.last != element { result.append(element) }
        }
    }
}
