internal import MusterLog
internal import MusterModel
internal import MusterWire

/// What a live log itself shows about the end of its journal.
///
/// A checkpoint names the last record that its manager had read, so the journal must still have that record.
/// Whoever cuts the journal can delete the checkpoints too. So this finds accidents and careless forgers, and
/// only a head from outside of the log proves the end.
struct EndCheck {
    /// The records that checkpoints name, and that were not read yet.
    private var awaited = SortedMap<Int32, RecordMark>()
    /// The offsets at which the others were found.
    private var found: [Int32: Offset] = [:]
    private var next: [Int32: Offset] = [:]
    /// The newest record of each partition that follows unused offsets.
    private var afterHole: [Int32: Offset] = [:]

    init(_ checkpoints: [Checkpoint]) {
        for checkpoint in checkpoints {
            let partition = checkpoint.partition
            awaited[partition] = checkpoint.marks[TopicPartition(.journal, partition)]
        }
    }

    /// Takes the next record of a partition.
    mutating func note(_ view: RecordView, of partition: Int32) {
        if view.offset > next[partition] ?? view.offset { afterHole[partition] = view.offset }
        next[partition] = view.offset.next
    }

    /// Takes the hash of that record. A mirror of the log has other offsets, so only the hash is compared.
    mutating func note(_ hash: Hash, at offset: Offset, of partition: Int32) {
        guard awaited[partition]?.hash == hash else { return }
        awaited[partition] = nil
        found[partition] = offset
    }

    /// The journal itself says that this partition lacks records, which old checkpoints may still name.
    mutating func excuse(_ partition: Int32) { awaited[partition] = nil }

    /// Whether the records from this position on can be what a failed append has left: such an append takes no
    /// offset, and a manager that has read them decides again.
    func mayFollowFailedAppend(_ position: Position, headAt head: Offset) -> Bool {
        let partition = position.partition.partition
        return afterHole[partition] ?? .zero <= head && found[partition] ?? .zero < position.offset
    }

    /// The findings about records that were never read.
    var findings: [AuditFinding] {
        awaited.map { partition, mark in
            AuditFinding(
                .missing, Position(TopicPartition(.journal, partition), mark.offset), nil, nil,
                "a manager has read a record here that the journal does not have: it was changed, "
                    + "deleted or lost")
        }
    }
}
