package import MusterModel

/// What has really happened to a node.
package struct NodeHistory: Sendable {
    /// What a message on the log says about the node.
    package enum Signal: Sendable { case up, down, leaving, heartbeat }

    /// The messages that have reached the log, without repetitions and those about earlier starts.
    package var signals: [(at: Timestamp, kind: Signal)] = []
    /// What its disk has held. Each new disk has a content of its own, and a copy passes a content on.
    package var contents: [(since: Timestamp, content: Int)] = []
    package var finishedCopies: [(at: Timestamp, content: Int)] = []
    /// The data that it had before it met Muster; nil if it began empty.
    package var ownContent: Int?
    package var isRunning = false
    package var isLeaving = false

    /// What its disk held at any moment of that time.
    func contents(in window: ClosedRange<Timestamp>) -> Set<Int> {
        let first = contents.lastIndex { $0.since < window.lowerBound } ?? 0
        return Set(contents[first...].prefix { $0.since <= window.upperBound }.map(\.content))
    }
}
