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
package enum UnchangedSnapshots {
    /// Nil without any heads.
    ///
    /// - Parameter heads: the hashes of the last decisions, in the order of the clusters' names.
    package static func digest(ofHeads heads: [Hash]) -> [UInt8]? {
        if heads.isEmpty { return nil }
        return Array(SHA256.hash(of: heads.json()).description.utf8)
    }

    /// Moves the snapshots that the checkpoint vouches for up to its floor.
    ///
    /// - Parameter snapshots: those of its partition, in the order of the clusters' names.
    /// - Returns: those of forgotten clusters among them, which leave `snapshots`. Their heads lie all over the
    ///   journal, so they count without a look at it, if the checkpoint is true.
    static func advance<State: ClusterFold>(
        _ snapshots: inout [StateSnapshot<State>], by checkpoint: Checkpoint
    ) -> [StateSnapshot<State>] {
        let floor = checkpoint.journalFloor
        guard let vouched = checkpoint.unchanged,
            checkpoint.marks[TopicPartition(.journal, checkpoint.partition)] != nil,
            digest(
                ofHeads: snapshots.filter { $0.journalOffset < floor }.map { $0.state.head.hash })
                == vouched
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
