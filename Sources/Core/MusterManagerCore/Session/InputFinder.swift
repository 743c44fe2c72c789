internal import MusterLog
internal import MusterRuntime
internal import MusterValues

/// Asks the log where a manager begins to read, and where the heartbeats end.
struct InputFinder: Sendable {
    let log: any EventLog
    /// The number of partitions in the journal's header.
    let journalPartitionCount: Int32

    /// Answers several requests together, because all of them need the same heartbeats.
    ///
    /// - Parameter counts: the number of partitions of each topic.
    func beginnings(_ requests: [Takeover], _ counts: [Topic: Int32]) async throws
        -> [TakeoverOffsets]
    {
        let inputs = try await inputs(counts)
        var times = requests.compactMap(\.since)
        for (place, kept) in inputs where place.topic == .events {
            let next = requests.map { $0.resumed[place] ?? .zero }.min() ?? .zero
            guard kept.contains(next) else { continue }
            if let waiting = try await log.readOne(Position(place, next)) {
                times.append(waiting.appended)
            }
        }
        let since = times.min()
        let lookBack = requests.map(\.lookBack).max() ?? .zero
        var heartbeatRanges: [(partition: TopicPartition, range: Range<Offset>)] = []
        var starts = SortedMap<TopicPartition, Offset>()
        var heardFrom: Timestamp?
        for number in 0..<max(journalPartitionCount, counts[.heartbeats] ?? 0) {
            let place = TopicPartition(.heartbeats, number)
            let range = try await log.range(of: place)
            heartbeatRanges.append((place, range))
            let first = try await firstHeartbeat(of: place, range, since, lookBack)
            starts[place] = first?.offset
            if let first { heardFrom = max(heardFrom ?? first.from, first.from) }
        }
        if heardFrom == nil, heartbeatRanges.contains(where: { $0.range.lowerBound > .zero }) {
            // All heartbeats have expired or are lost. The next one has to count as the end of a gap.
            // Otherwise all other nodes would seem silent since their start.
            heardFrom = Timestamp(milliseconds: SystemClock.wallMilliseconds()) - lookBack
        }
        var found: [TakeoverOffsets] = []
        for request in requests {
            let partition = request.partition
            let kept = inputs + heartbeatRanges
            let end = try await log.range(of: TopicPartition(.journal, partition)).upperBound
            var offsets = TakeoverOffsets(
                ask: request.ask, partition: partition, kept: kept, heartbeats: starts,
                heardFrom: heardFrom, journalEnd: end)
            // A quarantine that cannot be read must not keep a manager from its work. It then gets repetitions.
            if let known = try? await quarantined(request, offsets) { offsets.quarantined = known }
            found.append(offsets)
        }
        return found
    }

    /// What was quarantined since the oldest input that the takeover reads.
    private func quarantined(_ request: Takeover, _ offsets: TakeoverOffsets) async throws
        -> KnownQuarantine
    {
        if try await log.range(of: TopicPartition(.quarantine, request.partition)).isEmpty {
            return KnownQuarantine()
        }
        var starts = offsets.heartbeats
        for (place, next) in request.resumed { starts[place] = next }
        var times: [Timestamp] = []
        for (place, kept) in offsets.kept
        where place.partition % journalPartitionCount == request.partition {
            let start = max(kept.lowerBound, starts[place] ?? .zero)
            if let first = try await log.readOne(Position(place, start)) {
                times.append(first.appended)
            }
        }
        guard let oldest = times.min() else { return KnownQuarantine() }
        return try await KnownQuarantine(of: request.partition, since: oldest, in: log)
    }

    /// The retained offsets of all partitions of facts and requests.
    private func inputs(_ counts: [Topic: Int32]) async throws
        -> [(partition: TopicPartition, range: Range<Offset>)]
    {
        var kept: [(partition: TopicPartition, range: Range<Offset>)] = []
        for topic in [Topic.events, .requests] {
            for number in 0..<max(journalPartitionCount, counts[topic] ?? 0) {
                let place = TopicPartition(topic, number)
                kept.append((place, try await log.range(of: place)))
            }
        }
        return kept
    }

    /// Where to start reading a partition of heartbeats, and the time from which no heartbeat is
    /// missing; nil if the partition is empty.
    private func firstHeartbeat(
        of place: TopicPartition, _ range: Range<Offset>, _ since: Timestamp?, _ lookBack: Duration
    ) async throws -> (offset: Offset, from: Timestamp)? {
        if range.isEmpty { return nil }
        let last = Position(place, Offset(range.upperBound.value - 1))
        guard let newest = try await log.readOne(last)?.appended else { return nil }
        let recent = newest - lookBack
        let from = min(since ?? newest, recent)
        let offset = try await log.offset(of: place, since: from) ?? range.upperBound
        if offset == range.lowerBound {
            // The log deletes only old heartbeats.
            return (offset, offset == .zero ? from : recent)
        }
        let before = try await log.readOne(Position(place, Offset(offset.value - 1)))?.appended
        return (offset, min(from, before ?? from))
    }

    /// Where all input partitions end. That includes the facts and requests which an open transaction of another
    /// client hides.
    func inputEnds() async throws -> SortedMap<TopicPartition, Offset> {
        // No record is newer than this time, so every open transaction counts.
        let farFuture =
            Timestamp(milliseconds: SystemClock.wallMilliseconds()) + .seconds(24 * 60 * 60)
        var ends = SortedMap<TopicPartition, Offset>()
        for topic in [Topic.events, .requests] {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                ends[place] = try await log.heldBack(place, since: farFuture)?.upperBound
            }
        }
        // In this order, because a transaction may end between the two answers.
        for (place, range) in try await log.ranges(of: [.events, .requests, .heartbeats]) {
            ends[place] = max(ends[place] ?? .zero, range.upperBound)
        }
        return ends
    }

    /// Where the partitions of the heartbeats end; nil if an open transaction of another client has
    /// hidden some of them since that moment.
    func heartbeatEnds(
        hiddenSince moment: Timestamp
    ) async throws(LogError) -> SortedMap<TopicPartition, Offset>? {
        var ends = SortedMap<TopicPartition, Offset>()
        for number in try await log.partitions(of: .heartbeats) {
            let place = TopicPartition(.heartbeats, number)
            if try await log.heldBack(place, since: moment) != nil { return nil }
            ends[place] = try await log.range(of: place).upperBound
        }
        return ends
    }
}
