package import MusterValues

/// Has the manager read all facts and requests of a partition? (Rule 3.2.)
///
/// An open transaction of another client hides all later records of its Kafka partition, and a
/// reader cannot tell that from silence. So the manager asks the log where the records end, and
/// waits until it has read that far.
///
/// ```
/// none ──ask──► asked ──expect──► answered ──advance──► reached ──ask──► asked …
/// ```
///
/// Example: the removal of a silent node is due, and an operator's `cancel` is hidden at offset 12.
/// The log answers with the end 13, so the removal waits until the `cancel` is read.
package struct InputBarrier: Sendable {
    /// The ends that reading has not reached yet.
    private var awaitedEnds = SortedMap<TopicPartition, Offset>()
    private var request = EndsRequest.none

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

    /// Whether no record is known to be unread.
    var isReached: Bool { awaitedEnds.isEmpty }

    /// Whether the log was asked just now, and all its records were read.
    package func wasJustReached(now: Duration) -> Bool {
        if case .reached(let moment) = request { now - moment <= Self.validity } else { false }
    }

    /// - Returns: whether the log has to be asked; false if its answer is under way.
    package mutating func ask() -> Bool {
        switch request {
        case .asked, .answered: return false
        case .none, .reached:
            request = .asked
            return true
        }
    }

    /// - Parameter isAnswer: false if the driver has sent these ends unasked.
    package mutating func expect(_ ends: [(TopicPartition, Offset)], isAnswer: Bool) {
        for (partition, end) in ends {
            awaitedEnds[partition] = max(awaitedEnds[partition] ?? end, end)
        }
        if isAnswer, case .asked = request { request = .answered }
    }

    /// Notes how far reading has come.
    ///
    /// - Returns: whether a wait has ended.
    package mutating func advance(to positions: SortedMap<TopicPartition, Offset>, now: Duration)
        -> Bool
    {
        let wasWaiting = !isReached
        for (partition, end) in awaitedEnds where positions[partition] ?? end >= end {
            awaitedEnds[partition] = nil
        }
        guard isReached else { return false }
        guard case .answered = request else { return wasWaiting }
        request = .reached(now)
        return true
    }
}
