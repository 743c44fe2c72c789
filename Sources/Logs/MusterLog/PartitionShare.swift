import MusterValues

/// Divides partitions among members. Each member gets a range of about the same size, in the order
/// of the members' names. Therefore every member computes the same result.
package enum PartitionShare {
    /// The partitions of `member`; none if it is not among the members.
    package static func share(
        of member: String, among members: [String], partitions: Int32
    ) -> Set<Int32> {
        let sorted = members.sorted { NameOrder.isLess($0, $1) }
        let place = sorted.firstIndex { NameOrder.areEqual($0, member) }
        guard let place, partitions > 0 else { return [] }
        let count = Int(partitions)
        let range = (count * place / sorted.count)..<(count * (place + 1) / sorted.count)
        return Set(range.map { Int32($0) })
    }
}
