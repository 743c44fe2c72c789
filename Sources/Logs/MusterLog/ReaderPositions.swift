package import MusterValues

/// The positions of a reader in its partitions.
package struct ReaderPositions: Sendable {
    package var isClosed = false
    /// Sorted by partition.
    private var positions: [Position] = []
    private var turn = 0

    package init() {}

    package var all: [Position] { positions }

    package mutating func assign(_ partition: TopicPartition, from offset: Offset) {
        unassign(partition)
        let place = positions.firstIndex { partition < $0.partition } ?? positions.count
        positions.insert(Position(partition, offset), at: place)
    }

    package mutating func unassign(_ partition: TopicPartition) {
        positions.removeAll { $0.partition == partition }
    }

    /// Moves the position of a partition, unless the partition was removed in the meantime.
    package mutating func advance(_ partition: TopicPartition, to offset: Offset) {
        guard let place = positions.firstIndex(where: { $0.partition == partition }) else { return }
        positions[place].offset = offset
    }

    /// All positions, starting with another partition each time. This way a partition with many
    /// records cannot block the others.
    package mutating func inTurn() -> [Position] {
        if positions.isEmpty { return [] }
        turn = (turn + 1) % positions.count
        return Array(positions[turn...] + positions[..<turn])
    }
}
