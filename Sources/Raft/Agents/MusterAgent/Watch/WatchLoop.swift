package import MusterModel

/// The reports of an observer about services without an agent, as a value: it receives the results
/// of checks and returns reports.
///
/// A service is up after its first answer and down after several failures in a row. A report is
/// sent when this changes and repeated regularly, because the node may have become known meanwhile.
/// Such a report is only evidence: it can make a node suspect, but nothing more.
package struct WatchLoop: Sendable {
    private let observer: Principal
    private let failuresMax: Int
    private let repeatEvery: Duration
    private var services = SortedMap<NodeID, Service>()

    private struct Service: Sendable {
        var isUp: Bool?
        var failures = 0
        var said: Duration?
    }

    /// - Parameter failuresMax: after how many failures in a row a service is down.
    package init(observer: Principal, failuresMax: Int = 3, repeatEvery: Duration = .seconds(60)) {
        self.observer = observer
        self.failuresMax = failuresMax
        self.repeatEvery = repeatEvery
    }

    /// Handles the result of a check.
    ///
    /// - Parameter failure: why the check failed; nil if the service answered.
    /// - Returns: the report to send; nil if there is none.
    package mutating func probed(_ node: NodeID, failure: String?, now: Duration) -> Fact? {
        services.update(node, default: Service()) { service in
            service.failures = failure == nil ? 0 : service.failures + 1
            let isUp =
                failure == nil ? true : service.failures >= failuresMax ? false : service.isUp
            let isNews = isUp != service.isUp
            let isDue = service.said.map { now - $0 >= repeatEvery } ?? true
            service.isUp = isUp
            guard let isUp, isNews || isDue else { return nil }
            // The first failures are not reported.
            if isUp, failure != nil { return nil }
            service.said = now
            let opinion = NodeOpinion(
                node: node, observer: observer, reason: failure ?? "it answers")
            return isUp ? .nodeReportedUp(opinion) : .nodeReportedDown(opinion)
        }
    }

    /// A report could not be appended, so it is repeated after the next check.
    package mutating func unsaid(_ node: NodeID) {
        services.update(node) { $0.said = nil }
    }
}
