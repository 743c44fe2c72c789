internal import MusterModel
internal import MusterWire

/// Remembers the records of one cluster, to explain why a record is void and where the chain was
/// cut.
///
/// Void records form chains of their own: a manager that lost a race had more decisions in flight,
/// and each extends the one before. The first record of such a chain either competes with an
/// accepted record and lost, or extends a record that does not exist. Either its append failed, or
/// the journal is damaged. After a failed append, a manager decides again. So the highest number is
/// in the chain, unless the journal is damaged or no manager has continued yet.
struct ChainTrail {
    /// A record of a chain that was not accepted.
    private struct Stray {
        let envelope: JournalEnvelope
        let hash: Hash
        let position: Position
        let appended: Timestamp
        /// Up to where it considered the inputs.
        let covered: [Position]
        let isOrphan: Bool

        /// A finding at this record.
        func finding(
            _ kind: AuditFinding.Kind, _ sequence: SequenceNumber, _ sentence: String
        ) -> AuditFinding {
            AuditFinding(kind, position, envelope.cluster, sequence, sentence)
        }
    }

    /// The start of the hash and the offset of each accepted record, by its number.
    private var accepted: [(prefix: UInt64, offset: Offset)] = []
    private var strays: [Hash: Stray] = [:]
    /// Void records that extend an unknown one, in order.
    private var roots: [Stray] = []

    mutating func accept(_ hash: Hash, at offset: Offset) {
        accepted.append((hash.words.0, offset))
    }

    /// Why a record is void.
    ///
    /// - Parameter covered: up to where the record considered the inputs.
    /// - Returns: of one that is there before, where that is.
    mutating func examine(
        _ envelope: JournalEnvelope, _ hash: Hash, at position: Position, appended: Timestamp,
        covered: [Position], after head: SequenceNumber
    ) -> (VoidKind, first: Offset?) {
        let number = Int(clamping: envelope.sequence.value)
        if number <= accepted.count, accepted[number - 1].prefix == hash.words.0 {
            return (.repeated, accepted[number - 1].offset)
        }
        // A copy of a void record is void for the same reason.
        if let known = strays[hash] { return (known.isOrphan ? .orphan : .lostRace, nil) }
        let parent = strays[envelope.previous]
        let isOrphan = parent?.isOrphan ?? (envelope.sequence > head)
        let stray = Stray(
            envelope: envelope, hash: hash, position: position, appended: appended,
            covered: covered,
            isOrphan: isOrphan)
        strays[hash] = stray
        if isOrphan && parent == nil { roots.append(stray) }
        return (isOrphan ? .orphan : .lostRace, nil)
    }

    /// Where the chain was cut, and why; nil if only records that lost a race claim to follow the
    /// head.
    ///
    /// - Parameter wasAccepted: whether an input that one of these records considered, or another
    ///   finding, shows that the record was accepted once.
    func cut(
        _ state: AnyCluster, at headPosition: Position, wasAccepted: ([Position]) -> Bool
    ) -> AuditFinding? {
        let beyond = orphans(beyond: state.head.sequence)
        guard let first = beyond.min(by: { $0.position < $1.position }),
            let cut = cut(beyond: first, head: state.head, at: headPosition)
        else { return nil }
        if cut.kind == .reordered || !isOpen(beyond, wasAccepted) { return cut }
        return AuditFinding(
            .openEnd, cut.position, cut.cluster, cut.sequence,
            "an append before decision \(first.envelope.sequence) failed, and no manager has "
                + "continued; or \(cut.sentence)")
    }

    /// Where the first record lies that claims to follow the end of the chain, and has lost no race.
    func firstBeyond(_ end: SequenceNumber) -> Position? {
        orphans(beyond: end).map(\.position).min()
    }

    private func orphans(beyond end: SequenceNumber) -> [Stray] {
        strays.values.filter { $0.isOrphan && $0.envelope.sequence > end }
    }

    /// So long after the first of them a manager may still append decisions that follow a failed
    /// append.
    private static let flightMax: Duration = .seconds(120)

    /// Whether the records beyond the head may be what a failed append has left.
    private func isOpen(_ beyond: [Stray], _ wasAccepted: ([Position]) -> Bool) -> Bool {
        let times = beyond.map(\.appended)
        guard let begin = times.min(), let end = times.max() else { return false }
        return end - begin <= Self.flightMax && !wasAccepted(beyond.flatMap(\.covered))
    }

    private func cut(
        beyond first: Stray, head: Head, at headPosition: Position
    ) -> AuditFinding? {
        let headOffset = headPosition.offset
        if let early = roots.first(where: {
            $0.envelope.previous == head.hash && $0.envelope.sequence == head.sequence.next
        }) {
            return early.finding(
                .reordered, early.envelope.sequence,
                "decision \(early.envelope.sequence) lies before decision "
                    + "\(head.sequence), which it extends and which lies at offset \(headOffset)")
        }
        let next = head.sequence.next
        if let renumbered = roots.first(where: { $0.envelope.previous == head.hash }) {
            return renumbered.finding(
                .changed, next,
                "the record extends decision \(head.sequence) and calls itself "
                    + "\(renumbered.envelope.sequence): its number was changed")
        }
        if first.envelope.sequence > next {
            return first.finding(
                .missing, next,
                "decision \(next) is missing, or its first bytes were changed: it is "
                    + "nowhere between offset \(headOffset) and this record, which is decision "
                    + "\(first.envelope.sequence)")
        }
        return changed(first, head: head, at: headPosition)
    }

    /// The next record by number refers to another hash than the head's, so one of the two was
    /// changed. The record after them shows which one.
    private func changed(_ next: Stray, head: Head, at headPosition: Position) -> AuditFinding {
        let offset = next.position.offset
        let follower = strays.values.first { $0.envelope.previous == next.hash }
        let later = strays.values.first {
            $0.isOrphan && $0.envelope.sequence == next.envelope.last.next
        }
        if follower == nil, let later {
            return next.finding(
                .changed, next.envelope.sequence,
                "decision \(next.envelope.sequence) was changed: it does not link to decision \(head.sequence), "
                    + "and decision \(later.envelope.sequence) does not link to it")
        }
        let alone =
            follower == nil
            ? ", unless the record at offset \(offset) itself was, or an append before it failed"
            : ""
        let first = accepted.lastIndex { $0.offset != headPosition.offset }.map { $0 + 2 } ?? 1
        let record =
            first < accepted.count
            ? "the record with the decisions \(first) to \(head.sequence)"
            : "decision \(head.sequence)"
        return AuditFinding(
            .changed, headPosition, next.envelope.cluster, head.sequence,
            "\(record) was changed\(alone): its hash is \(head.hash), "
                + "and decision \(next.envelope.sequence) at offset \(offset) names "
                + "\(next.envelope.previous)")
    }
}
