package import MusterChain
import MusterFormat
import MusterValues

/// The answer to `LoopEffect.load`: some partitions of the journal, folded up to their ends.
package struct LoadedJournal<State: ClusterFold>: Sendable {
    let part: ChainReader<State>.Part
    /// Those that the journal bears out.
    let checkpoints: [Checkpoint]
    /// The append time of the newest record that was read; nil if there was none.
    let newest: Timestamp?

    package init(_ projection: ChainProjection<State>) {
        part = projection.reader.part
        (checkpoints, newest) = (projection.checkpoints, projection.newest)
    }
}
