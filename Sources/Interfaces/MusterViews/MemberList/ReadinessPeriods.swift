internal import MusterCommandLine
package import MusterJournal
internal import MusterList
package import MusterModel

/// A time in which a node of a list was ready for traffic, or was not ready for one reason.
package struct ReadinessPeriod: ResultObject {
    let node: NodeID
    let notReady: NotReady?
    let label: String
    let start: Boundary
    /// Nil if the period lasts at the end of the source.
    var end: Boundary?

    /// The decision that begins or ends a period.
    struct Boundary {
        let at: Timestamp
        let sequence: SequenceNumber
    }

    package static let form = ResultForm<ReadinessPeriod>([
        .init("node", "the node's name") { $0.node },
        .init("ready", "whether the list let the node get traffic", .hidden) { $0.notReady == nil },
        .init("notReady", "why it did not; notMember: it copied the data to become one", .hidden) {
            $0.notReady
        },
        .init("readyLabel", "both for people", title: "ready", tones: ["yes": .good]) { $0.label },
        .init("from", "the start of the period") { $0.start.at },
        .init("to", "its end; absent: it lasts") { $0.end?.at },
        .init("decision", "the number of the decision that began it", minor: 1) {
            $0.start.sequence
        },
        .init("endDecision", "the number of the decision that ended it", minor: 1) {
            $0.end?.sequence
        },
    ])
}

/// Folds the decisions of one list into periods of readiness. A node has periods while it is a member or
/// copies the data.
package struct ReadinessPeriods {
    private let since: Timestamp?
    private let until: Timestamp?
    private var open: [NodeID: ReadinessPeriod] = [:]
    private var ended: [ReadinessPeriod] = []

    /// Keeps only the periods that touch this time; nil: no bound.
    package init(since: Timestamp?, until: Timestamp?) { (self.since, self.until) = (since, until) }

    /// Takes the next decision of a history that is read from its start, with the state after it.
    package mutating func take(_ entry: HistoryEntry, _ cluster: AnyCluster) {
        let boundary = ReadinessPeriod.Boundary(at: entry.decision.at, sequence: entry.sequence)
        for name in entry.decision.events.compactMap(\.subject.node) {
            let next = cluster.list?.nodes[name].flatMap { Self.period(of: $0, from: boundary) }
            if next?.label == open[name]?.label { continue }
            if var period = open[name] {
                period.end = boundary
                if isWanted(period) { ended.append(period) }
            }
            open[name] = next
        }
    }

    /// By node and time.
    package var all: [ReadinessPeriod] {
        (ended + open.values.filter(isWanted)).sorted {
            ($0.node, $0.start.sequence) < ($1.node, $1.start.sequence)
        }
    }

    private func isWanted(_ period: ReadinessPeriod) -> Bool {
        if let until, period.start.at > until { return false }
        if let since, let end = period.end, end.at < since { return false }
        return true
    }

    private static func period(of node: ListedNode, from start: ReadinessPeriod.Boundary)
        -> ReadinessPeriod?
    {
        guard node.isMember || node.copy != nil else { return nil }
        let label = node.isMember ? StandingWords(node: node).readiness : "no: copying the data"
        return ReadinessPeriod(node: node.name, notReady: node.notReady, label: label, start: start)
    }
}
