package import MusterLog
package import MusterValues

/// Reads several partitions in the order of append times.
///
/// The order within a partition is kept even if the clock of a broker went back. For equal times,
/// inputs come before the journal, and lower partitions first. A partition that is far ahead
/// pauses, which limits the memory.
package struct TimelineReader {
    /// Consecutive records of one partition with no record of another partition between them.
    package struct Run: Sendable {
        package let batch: RecordBatch
        package let indices: Range<Int>
        package var partition: TopicPartition { batch.partition }
    }

    private let log: any EventLog
    private let reader: any LogReader
    private var tracks: [Track]

    /// How many batches of one partition are kept before it pauses.
    private static let batchesMax = 16

    /// One partition, and what of it was read and not handed out.
    private struct Track {
        let partition: TopicPartition
        let end: Offset
        /// Where reading goes on.
        var position: Offset
        var batches: [RecordBatch] = []
        /// Of the first batch, the first record that was not handed out.
        var index = 0
        var isRead = false

        var isOver: Bool { position >= end }

        /// The time of the first record; nil when none is held.
        var time: Timestamp? { batches.first.map { $0[index].appended } }
    }

    /// Passes on the records of some partitions.
    ///
    /// - Parameter spans: what is read of each partition; empty ranges are nothing.
    package static func read(
        _ log: any EventLog, _ spans: some Sequence<(key: TopicPartition, value: Range<Offset>)>,
        _ body: (Run) async throws -> Void
    ) async throws {
        let tracks = spans.filter { !$0.value.isEmpty }
            .sorted { isBefore($0.key, $1.key) }
            .map {
                Track(partition: $0.key, end: $0.value.upperBound, position: $0.value.lowerBound)
            }
        try await log.withReader(for: .history) { reader in
            var timeline = TimelineReader(log: log, reader: reader, tracks: tracks)
            while let run = try await timeline.next() { try await body(run) }
        }
    }

    /// Inputs come first, because decisions answer them.
    private static func isBefore(_ left: TopicPartition, _ right: TopicPartition) -> Bool {
        let (isLeft, isRight) = (left.topic == .journal, right.topic == .journal)
        return isLeft == isRight ? left < right : isRight
    }

    /// The next records; nil when everything was handed out.
    private mutating func next() async throws(LogError) -> Run? {
        while let missing = tracks.firstIndex(where: { $0.batches.isEmpty && !$0.isOver }) {
            try await fill(missing)
        }
        var first: (index: Int, time: Timestamp)?
        var limit: (index: Int, time: Timestamp)?
        for (index, track) in tracks.enumerated() {
            guard let time = track.time else { continue }
            if first.map({ time < $0.time }) ?? true {
                limit = first
                first = (index, time)
            } else if limit.map({ time < $0.time }) ?? true {
                limit = (index, time)
            }
        }
        guard let first else { return nil }
        return take(first.index, upTo: limit)
    }

    /// Hands out the records of a track that come before the first of the others.
    private mutating func take(_ index: Int, upTo limit: (index: Int, time: Timestamp)?) -> Run {
        let batch = tracks[index].batches[0]
        let start = tracks[index].index
        var end = batch.count
        if let limit {
            end = start + 1
            while end < batch.count {
                let time = batch[end].appended
                guard time < limit.time || time == limit.time && index < limit.index else { break }
                end += 1
            }
        }
        if end == batch.count {
            tracks[index].batches.removeFirst()
            tracks[index].index = 0
        } else {
            tracks[index].index = end
        }
        return Run(batch: batch, indices: start..<end)
    }

    /// Reads until the track holds something, or is over.
    private mutating func fill(_ index: Int) async throws(LogError) {
        for place in tracks.indices where !tracks[place].isRead && !tracks[place].isOver {
            guard place == index || tracks[place].batches.count < Self.batchesMax / 2 else {
                continue
            }
            reader.assign(tracks[place].partition, from: tracks[place].position)
            tracks[place].isRead = true
        }
        while tracks[index].batches.isEmpty, !tracks[index].isOver {
            let batches = try await reader.next(max: 4096, waitingUpTo: .seconds(5))
            for batch in batches { put(batch) }
            if batches.isEmpty { try await skipGap(index) }
        }
    }

    private mutating func put(_ batch: RecordBatch) {
        guard let place = tracks.firstIndex(where: { $0.partition == batch.partition }) else {
            return
        }
        let track = tracks[place]
        if track.isOver || batch.next <= track.position { return }
        let inside = batch.indices.count { batch[$0].offset < track.end }
        if inside > 0 {
            tracks[place].batches.append(
                inside == batch.count ? batch : batch.split(at: inside).0)
        }
        tracks[place].position = batch.next
        if tracks[place].isOver || tracks[place].batches.count >= Self.batchesMax {
            reader.unassign(track.partition)
            tracks[place].isRead = false
        }
    }

    /// Nothing comes although there should be something: it was cut away meanwhile.
    private mutating func skipGap(_ index: Int) async throws(LogError) {
        let kept = try await log.range(of: tracks[index].partition)
        if kept.isEmpty || kept.upperBound <= tracks[index].position {
            tracks[index].position = tracks[index].end
            reader.unassign(tracks[index].partition)
            tracks[index].isRead = false
        } else if kept.lowerBound > tracks[index].position {
            tracks[index].position = kept.lowerBound
            reader.assign(tracks[index].partition, from: kept.lowerBound)
        }
    }
}
