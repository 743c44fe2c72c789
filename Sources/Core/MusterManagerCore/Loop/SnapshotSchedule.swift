package import MusterChain
internal import MusterFormat
package import MusterLog
package import MusterValues

/// Which clusters need a new snapshot, and how much of the journal may a reader skip?
///
/// A checkpoint already counts the snapshots that are published with it. That is safe, because a reader
/// starts earlier if it does not find one of them.
///
/// Example, with an interval of 1,000 records: a cluster with new decisions gets a snapshot after
/// 1,000 records in its journal partition, and a forgotten cluster at once. An unchanged cluster gets
/// one after 100,000 records. That limits the reading if a snapshot of another one is lost.
///
/// A record of a list holds many decisions. So a changed cluster is also due after ten times its distance in
/// decisions of the partition, which its readers would have to pass over.
///
/// A few decisions about many groups can be larger than the whole state. So a cluster with many
/// groups also gets a snapshot when its new decisions have a megabyte, and more bytes than its last snapshot.
package struct SnapshotSchedule: Sendable {
    private let interval: UInt64
    /// The newest snapshot of each cluster, by the cluster's index.
    private var newest: [Int: Mark] = [:]
    /// Where in the journal the state of a cluster was last too large for a snapshot.
    private var oversizedAt: [Int: Offset] = [:]

    private static let decidedBytesMin = 1 << 20

    /// The point in the journal at which a snapshot was made.
    private struct Mark: Sendable {
        let head: Head
        let isForgotten: Bool
        let journalOffset: Offset
        /// How many decisions the journal partition had.
        let decisionCount: UInt64
        /// How many bytes of decisions make the next snapshot due.
        var bytesUntilDue: Int
    }

    /// A reader with the snapshots of these clusters may start at this offset.
    /// `unchanged` is the statement of `UnchangedSnapshots`.
    package typealias Coverage = (journalOffset: Offset, clusters: [ClusterID], unchanged: [UInt8]?)

    package init(interval: UInt64) { self.interval = interval }

    /// Counts the record of a decision that this manager has made.
    package mutating func noteDecision(of index: Int, bytes: Int) {
        newest[index]?.bytesUntilDue -= bytes
    }

    /// Encodes the snapshots to publish. At a shutdown, every changed cluster is due. The record
    /// is nil if the state is too large for the log.
    package mutating func makeDueSnapshots(
        of partition: Int32, _ reader: ChainReader<some ManagedState>, isStopping: Bool
    )
        -> [(index: Int, record: NewRecord?)]
    {
        guard let position = reader.positions[partition] else { return [] }
        var snapshots: [(index: Int, record: NewRecord?)] = []
        // With many clusters, there would otherwise be more snapshots than decisions.
        let distanceMin =
            4 * UInt64(reader.clusters.count { $0.partition == partition && $0.fold.isKept })
        let decisionCount = reader.clusters.reduce(0) {
            $0 &+ ($1.partition == partition ? $1.fold.head.sequence.value : 0)
        }
        for index in reader.clusters.indices
        where reader.clusters.span[index].partition == partition {
            if let tried = oversizedAt[index], position.value < tried.value + interval { continue }
            if let mark = newest[index] {
                let recordsSince = position.value - min(position.value, mark.journalOffset.value)
                let hasChanged = mark.head != reader.clusters.span[index].fold.head
                let isNewlyForgotten =
                    !mark.isForgotten && !reader.clusters.span[index].fold.isKept
                let isOutgrown =
                    mark.bytesUntilDue <= 0 && reader.clusters.span[index].fold.hasLargeDecisions
                let isUrgent = isNewlyForgotten || hasChanged && (isStopping || isOutgrown)
                let least = UInt64(reader.clusters.span[index].fold.snapshotDistanceMin)
                let distance = max(interval * (hasChanged ? 1 : 100), distanceMin, least)
                // One record can hold many decisions.
                let decisionsSince =
                    reader.clusters.span[index].fold.head.sequence.value - mark.head.sequence.value
                let passedOver = hasChanged ? (decisionCount &- mark.decisionCount) / 10 : 0
                if max(recordsSince, decisionsSince, passedOver) < distance, !isUrgent { continue }
            }
            let cluster = reader.clusters[index]
            guard cluster.stopped == nil, cluster.headOffset != nil else { continue }
            let snapshot = StateSnapshot(
                journalOffset: position, headOffset: cluster.headOffset,
                foldVersion: Checkpoint.foldVersionOfProgram, state: cluster.fold)
            let record = snapshot.recordThatFits().map { NewRecord($0, partition) }
            let mark = Mark(
                head: cluster.fold.head, isForgotten: !cluster.fold.isKept,
                journalOffset: position, decisionCount: decisionCount,
                bytesUntilDue: max(Self.decidedBytesMin, record?.bytes ?? 0))
            if record != nil { newest[index] = mark }
            oversizedAt[index] = record == nil ? position : nil
            snapshots.append((index, record))
        }
        return snapshots
    }

    /// Makes the cluster due again, because the log has not taken its snapshot.
    package mutating func noteFailure(of index: Int) { newest[index] = nil }

    /// Nil unless every cluster with a decision in the partition has a snapshot.
    package func coverage(of partition: Int32, _ reader: ChainReader<some ManagedState>)
        -> Coverage?
    {
        var marks: [(cluster: ClusterID, mark: Mark, end: Offset)] = []
        var starts: [Offset] = []
        let position = reader.positions[partition] ?? .zero
        for (index, cluster) in reader.clusters.enumerated()
        where cluster.partition == partition && cluster.headOffset != nil {
            guard let mark = newest[index] else { return nil }
            let isUnchanged =
                mark.head == cluster.fold.head && cluster.stopped == nil
                && cluster.cut.offset == nil
            marks.append((cluster.fold.id, mark, isUnchanged ? mark.journalOffset : position))
            if !isUnchanged { starts.append(mark.journalOffset) }
        }
        guard let offset = starts.min() ?? marks.map(\.mark.journalOffset).max() else { return nil }
        marks.sort { $0.cluster < $1.cluster }
        let heads = marks.map(\.mark).filter { $0.journalOffset < offset }.map(\.head.hash)
        let unchanged = UnchangedSnapshots.statement(heads: heads, ends: marks.map(\.end))
        return (offset, marks.map(\.cluster), unchanged)
    }
}
