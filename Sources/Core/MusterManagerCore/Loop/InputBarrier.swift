package import MusterValues

/// Has the manager read all inputs that may be about the clusters of a partition? (Rule 3.2.)
///
/// An open transaction of another client hides all later records of its Kafka partition, and a
/// reader cannot tell that from silence. Another manager may not have forwarded an input yet. So
/// the manager asks the log where the records end, and waits until it has come that far.
///
/// ```
/// none ──ask──► asked ──expect──► answered ──advance──► reached ──ask──► asked …
/// ```
///
/// Example: the removal of a silent node is due, and an operator's `cancel` is hidden at offset 12.
/// The log answers with the end 13, so the removal waits until the `cancel` is read.
package struct InputBarrier: Sendable {
    /// An offset for each input partition.
    package typealias Offsets = SortedMap<TopicPartition, Offset>

    /// The ends of the own facts and requests that reading has not reached yet. Each evaluation waits for them.
    private var ownEnds = Offsets()
    /// The same for heartbeats and for other partitions. Only a few decisions wait for them.
    private var otherEnds = Offsets()
    private var request = EndsRequest.none
    /// The time of the log at the last request.
    private var askedAt = Timestamp.zero

    private enum EndsRequest: Sendable {
        case none
        case asked
        /// The ends are known, and reading has not reached them.
        case answered
        /// Reading has reached the ends at this monotonic time.
        case reached(Duration)
    }

    /// For this time after the ends were reached, decisions need no new request.
    private static let validity = Duration.seconds(1)

    package init() {}

    /// Whether no own fact or request is known to be unread.
    package var hasOwnInputs: Bool { ownEnds.isEmpty }

    /// Whether `advance` has anything to do.
    var isWaiting: Bool { !ownEnds.isEmpty || !otherEnds.isEmpty }

    /// Whether the log was asked just now, and all its records were read.
    ///
    /// - Parameter deadline: the end of a delay. An earlier request does not count.
    package func wasJustReached(now: Duration, after deadline: Timestamp?) -> Bool {
        guard case .reached(let moment) = request else { return false }
        return now - moment <= Self.validity && askedAt >= deadline ?? .zero
    }

    /// - Returns: whether the log has to be asked; false if its answer is under way.
    package mutating func ask(at time: Timestamp) -> Bool {
        switch request {
        case .asked, .answered: return false
        case .none, .reached:
            (request, askedAt) = (.asked, time)
            return true
        }
    }

    /// - Parameter isAnswer: false if the driver has sent these ends unasked.
    package mutating func expect(_ ends: Offsets, isAnswer: Bool, isOwn: (TopicPartition) -> Bool) {
        for (partition, end) in ends {
            if isOwn(partition) {
                ownEnds[partition] = max(ownEnds[partition] ?? end, end)
            } else if isAnswer {
                otherEnds[partition] = end
            }
        }
        if isAnswer, case .asked = request { request = .answered }
    }

    /// Notes how far reading has come.
    ///
    /// - Parameter position: nil for a partition that the manager does not know.
    /// - Returns: whether a wait has ended.
    package mutating func advance(now: Duration, to position: (TopicPartition) -> Offset?) -> Bool {
        let hadOwnInputs = hasOwnInputs
        for (partition, end) in ownEnds where position(partition) ?? end >= end {
            ownEnds[partition] = nil
        }
        for (partition, end) in otherEnds where position(partition) ?? end >= end {
            otherEnds[partition] = nil
        }
        guard !isWaiting, case .answered = request else { return hasOwnInputs != hadOwnInputs }
        request = .reached(now)
        return true
    }
}
