package import MusterChain
internal import MusterFormat
package import MusterLog
package import MusterValues

/// Inputs that were deleted from the log before a manager is known to have considered them.
///
/// Only a person can resolve this, by restoring the topic or by giving the inputs up. The journal
/// then records the loss for each affected cluster. If the outcome of a command is lost, the
/// command times out, and its group is observed. A lost request has no effect.
package struct LostInputs: Hashable, Sendable {
    package let place: TopicPartition
    /// The first lost offset. If the topic was created again: how far the old topic was read.
    package let from: Offset
    /// The range of offsets that the topic has now.
    package let kept: Range<Offset>
    /// Whether the offsets of the topic started again.
    package let wasTopicRecreated: Bool

    /// - Parameters:
    ///   - passed: the highest offset that the state of any cluster covers.
    ///   - resume: the offset in the checkpoint.
    ///   - isReplaced: whether the records of the partition differ from those that were considered.
    /// - Returns: nil if nothing is lost.
    package init?(
        _ place: TopicPartition, _ kept: Range<Offset>, passed: Offset?, resume: Offset?,
        isReplaced: Bool = false
    ) {
        let furthest = max(passed ?? .zero, resume ?? .zero)
        if furthest > kept.upperBound || isReplaced {
            (from, wasTopicRecreated) = (furthest, true)
        } else if let resume, resume < kept.lowerBound {
            (from, wasTopicRecreated) = (resume, false)
        } else {
            return nil
        }
        self.place = place
        self.kept = kept
    }

    /// The lost inputs of all partitions of a log, according to its projection.
    package static func all(
        in projection: ChainProjection<some ClusterFold>, of log: any EventLog
    ) async throws -> [LostInputs] {
        guard let count = projection.reader.header?.partitions, count > 0 else { return [] }
        var all: [LostInputs] = []
        for topic in [Topic.events, .requests] {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                let share = number % Int32(clamping: count)
                let checkpoint = projection.checkpoints.first { $0.partition == share }
                let lost = LostInputs(
                    place, try await log.range(of: place),
                    passed: projection.reader.clusters.compactMap { $0.fold.next[place] }.max(),
                    resume: checkpoint?.positions[place],
                    isReplaced: try await isReplaced(place, checkpoint?.marks[place], log))
                if let lost { all.append(lost) }
            }
        }
        return all
    }

    /// Whether the record at the mark's offset has another hash; false if retention has deleted the
    /// record.
    private static func isReplaced(
        _ place: TopicPartition, _ mark: RecordMark?, _ log: any EventLog
    ) async throws -> Bool {
        guard let mark, let record = try await log.readOne(Position(place, mark.offset)) else {
            return false
        }
        return record.contentHash != mark.hash
    }

    /// Where reading goes on.
    package var next: Offset { kept.lowerBound }

    /// Whether the lost inputs may include inputs of the cluster.
    ///
    /// - Parameter share: the journal partition that the inputs belong to.
    package func concern<State>(_ cluster: ChainReader<State>.Cluster, share: Int32) -> Bool {
        let next = cluster.fold.next[place]
        if wasTopicRecreated {
            return next.map { $0 > self.next } ?? false || cluster.partition == share
        }
        return next.map { $0 < self.next } ?? (cluster.partition == share)
    }

    /// The argument of `muster rebase --lost`: the partition, and the offset at which reading
    /// continues.
    package var name: String { "\(place):\(next)" }

    /// The loss as a sentence.
    package var sentence: String {
        let topic = "\(place.topic.name) \(place.partition)"
        if !wasTopicRecreated {
            return "\(topic) begins at \(kept.lowerBound): inputs from \(from) on were deleted "
                + "before any manager processed them"
        }
        return from > kept.upperBound
            ? "\(topic) ends at \(kept.upperBound), but inputs up to \(from) were processed, so "
                + "the topic was created again or has lost records"
            : "\(topic) has other records than the processed ones before \(from), so the topic was "
                + "created again"
    }

    /// What happened and what a person can do.
    static func advice(_ all: [LostInputs]) -> String {
        let sentences = all.map(\.sentence).joined(separator: "; ")
        let names = all.map(\.name).joined(separator: ",")
        return
            "\(sentences); restore the topic, or skip the inputs: `muster rebase --lost \(names)`"
    }
}
