package import MusterFormat
package import MusterLog
package import MusterValues

/// Which records of its own partitions does this manager pass on to other managers?
///
/// Another manager subscribes with a probe. It then gets the inputs of its clusters as soon as they are read, and
/// an answer to each probe. Nothing here is stored or repeated: a subscriber that misses an answer reads the
/// partition itself. See `Subscriber`.
///
/// Invariant: each stretch begins where the last one for that subscriber has ended.
///
/// Example: `events/0` is read up to 40 when the owner of partition 1 subscribes. Offset 43 is about one of its
/// clusters, and the batch ends at 50. It gets the stretch from 40 to 50, with a copy of 43.
package struct Forwarder: Sendable {
    private struct Feed: Sendable {
        let subscription: Subscription
        /// The partition of the journal whose inputs it has.
        let source: Int32
        /// What is not sent yet.
        var stretches: [ForwardedRecords.Stretch]
        var byteCount = 0
        var isDue = false
        /// In monotonic time.
        var renewed: Duration
    }

    private let manager: Identifier
    private var feeds: [Feed] = []
    private var tokens: Set<UInt64> = []

    /// A subscriber sends several probes in this time.
    private static let lifetime = Duration.seconds(10)
    /// A feed is sent when its copies have this size.
    private static let bytesMax = 256 << 10
    /// For each source. Further subscribers read the partition themselves.
    private static let feedsMax = 64

    package init(manager: Identifier) { self.manager = manager }

    /// Begins or renews a feed, and passes the probe back to its sender.
    ///
    /// - Parameter positions: where reading continues in each input partition of the source.
    package mutating func subscribe(
        _ subscription: Subscription, by probe: LogRecord, to source: Int32,
        at positions: [Position], now: Duration
    ) {
        guard !subscription.partitions.isEmpty, !subscription.partitions.contains(source) else {
            return
        }
        func isMeant(_ feed: Feed) -> Bool {
            feed.source == source && feed.subscription == subscription
        }
        if !feeds.contains(where: isMeant),
            feeds.count(where: { $0.source == source }) < Self.feedsMax
        {
            feeds.append(
                Feed(
                    subscription: subscription, source: source,
                    stretches: positions.map(ForwardedRecords.Stretch.init), renewed: now))
        }
        guard let index = feeds.firstIndex(where: isMeant) else { return }
        feeds[index].renewed = now
        add(probe, to: index)
    }

    /// Passes on a record whose cluster lives in another partition of the journal.
    package mutating func forward(
        _ batch: RecordBatch, _ record: Int, from source: Int32, to home: Int32,
        _ effects: inout LoopEffectBuffer
    ) {
        for index in feeds.indices
        where feeds[index].source == source && feeds[index].subscription.partitions.contains(home) {
            add(batch.record(at: record), to: index)
            if feeds[index].byteCount >= Self.bytesMax { send(index, &effects) }
        }
    }

    /// Notes that all records before the offset have been offered to `forward`.
    package mutating func advance(_ partition: TopicPartition, to next: Offset) {
        for index in feeds.indices {
            guard
                let place = feeds[index].stretches.firstIndex(where: { $0.partition == partition })
            else { continue }
            feeds[index].stretches[place].next = max(feeds[index].stretches[place].next, next)
        }
    }

    /// Appends an answer for each feed with new copies, and ends the feeds that were not renewed.
    package mutating func sendWhatIsDue(now: Duration, _ effects: inout LoopEffectBuffer) {
        feeds.removeAll { now - $0.renewed > Self.lifetime }
        for index in feeds.indices where feeds[index].isDue { send(index, &effects) }
    }

    /// The manager stops reading the partition without a break.
    package mutating func endFeeds(of source: Int32) { feeds.removeAll { $0.source == source } }

    /// - Returns: whether the token is that of an answer. It does not matter whether that was written.
    package mutating func takeResult(_ token: UInt64) -> Bool {
        !tokens.isEmpty && tokens.remove(token) != nil
    }

    private mutating func add(_ record: LogRecord, to index: Int) {
        let (partition, offset) = (record.position.partition, record.position.offset)
        guard let place = feeds[index].stretches.firstIndex(where: { $0.partition == partition }),
            offset >= feeds[index].stretches[place].next
        else { return }
        feeds[index].stretches[place].copies.append(
            ForwardedRecords.Copy(
                offset: offset, appended: record.appended, key: record.key,
                headers: record.headers, value: record.value))
        feeds[index].stretches[place].next = offset.next
        feeds[index].byteCount +=
            (record.key?.count ?? 0) + record.headers.size + (record.value?.count ?? 0)
        feeds[index].isDue = true
    }

    private mutating func send(_ index: Int, _ effects: inout LoopEffectBuffer) {
        let (feed, token) = (feeds[index], effects.nextToken())
        let answer = ForwardedRecords(secret: feed.subscription.secret, stretches: feed.stretches)
        let record = answer.outgoing(name: "\(manager)/\(token)")
        effects.append(.append(token: token, NewRecord(record, feed.subscription.partitions[0])))
        tokens.insert(token)
        feeds[index].stretches = feed.stretches.map {
            ForwardedRecords.Stretch(at: Position($0.partition, $0.next))
        }
        (feeds[index].byteCount, feeds[index].isDue) = (0, false)
    }
}
