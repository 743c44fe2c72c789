internal import MusterFormat
internal import MusterLog
package import MusterValues

/// Keeps quiet and forgotten clusters from making readers slower.
///
/// A reader has to read the journal from its oldest snapshot on, unless it knows that this cluster has had no
/// decision since. So a checkpoint vouches for all snapshots before its `journalFloor`, with one digest. If a
/// reader finds other snapshots than the digest names, it starts at the oldest one.
///
/// For example, `test` was forgotten at offset 50, and `orders` has a snapshot at 90,000. The checkpoint has the
/// floor 90,000 and the digest of the head of `test`. A reader takes both snapshots, and starts at 90,000.
///
/// A reader of one cluster does not see the other snapshots, and a busy neighbour keeps the floor low. So the
/// checkpoint also says where the records of each cluster end. If the snapshot of `web` has all of them, a reader of
/// `web` starts after the last record that the checkpoint knows.
package enum UnchangedSnapshots {
    private static let separator = UInt8(ascii: ",")

    /// The value of `Checkpoint.unchanged`: the digest, and each end after a comma.
    ///
    /// - Parameters:
    ///   - heads: the hashes of the last decisions of the snapshots before the floor.
    ///   - ends: for each cluster, the offset after the last record that a reader needs. Both are in the order
    ///     of the clusters' names.
    package static func statement(heads: [Hash], ends: [Offset]) -> [UInt8] {
        ends.reduce(into: digest(ofHeads: heads)) { $0 += [separator] + String($1.value).utf8 }
    }

    /// Empty without any heads.
    private static func digest(ofHeads heads: [Hash]) -> [UInt8] {
        heads.isEmpty ? [] : Array(SHA256.hash(of: heads.json()).description.utf8)
    }

    /// Moves a snapshot past all records that the checkpoint knows, if it lacks none of its own cluster.
    static func advance(
        _ snapshot: inout StateSnapshot<some ClusterFold>, by checkpoint: Checkpoint
    ) {
        let ends = checkpoint.unchanged?.split(
            separator: separator, omittingEmptySubsequences: false
        )
        .dropFirst()
        guard let ends, ends.count == checkpoint.clusters.count,
            let place = checkpoint.clusters.firstIndex(of: snapshot.state.id),
            let end = UInt64(String(decoding: ends[ends.startIndex + place], as: UTF8.self)),
            Offset(end) <= snapshot.journalOffset,
            let last = checkpoint.marks[TopicPartition(.journal, checkpoint.partition)]
        else { return }
        snapshot.journalOffset = max(snapshot.journalOffset, last.offset.next)
    }

    /// Moves the snapshots that the checkpoint vouches for up to its floor.
    ///
    /// - Parameter snapshots: those of its partition, in the order of the clusters' names.
    /// - Returns: those of forgotten clusters among them, which leave `snapshots`. Their heads lie all over the
    ///   journal, so they count without a look at it, if the checkpoint is true.
    static func advance<State: ClusterFold>(
        all snapshots: inout [StateSnapshot<State>], by checkpoint: Checkpoint
    ) -> [StateSnapshot<State>] {
        let floor = checkpoint.journalFloor
        guard let vouched = checkpoint.unchanged?.prefix(while: { $0 != separator }),
            checkpoint.marks[TopicPartition(.journal, checkpoint.partition)] != nil,
            digest(
                ofHeads: snapshots.filter { $0.journalOffset < floor }.map { $0.state.head.hash })
                == Array(vouched)
        else { return [] }
        var forgotten: [StateSnapshot<State>] = []
        for var snapshot in exchange(&snapshots, with: []) {
            let isVouchedFor = snapshot.journalOffset < floor
            if isVouchedFor { snapshot.journalOffset = floor }
            if isVouchedFor, !snapshot.state.isKept {
                forgotten.append(snapshot)
            } else {
                snapshots.append(snapshot)
            }
        }
        return forgotten
    }
}
