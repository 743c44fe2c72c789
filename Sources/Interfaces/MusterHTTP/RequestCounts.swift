internal import Synchronization

/// Counts the responses by route and status, and measures their duration.
///
/// Routes are templates, not the paths that clients send, so their number is bounded.
package final class RequestCounts: Sendable {
    private struct Key: Hashable {
        let route: String
        let status: Int
    }

    private struct State {
        var answers: [Key: UInt64] = [:]
        /// The number of responses in each bucket of durations. The last bucket has no upper limit.
        var lengths = [UInt64](repeating: 0, count: RequestCounts.limits.count + 1)
        var sum = 0.0
    }

    /// The upper limits of the buckets, in seconds.
    private static let limits = [0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10]
    private let state = Mutex(State())

    package init() {}

    /// Counts a response, and its duration if it has one.
    package func note(_ route: String, status: Int, after length: Duration?) {
        state.withLock { state in
            state.answers[Key(route: route, status: status), default: 0] += 1
            guard let seconds = length.map({ $0 / .seconds(1) }) else { return }
            let bucket = Self.limits.firstIndex { seconds <= $0 } ?? Self.limits.count
            state.lengths[bucket] += 1
            state.sum += seconds
        }
    }

    package func write(to page: inout MetricsPage) {
        let state = state.withLock { $0 }
        let answers = state.answers.sorted {
            ($0.key.route, $0.key.status) < ($1.key.route, $1.key.status)
        }
        page.add(
            "muster_http_requests_total", .counter, "Answers by route and status.",
            answers.map {
                .init(["route": $0.key.route, "code": "\($0.key.status)"], Double($0.value))
            })
        var samples: [MetricsPage.Sample] = []
        var count: UInt64 = 0
        for (index, number) in state.lengths.enumerated() {
            count += number
            let limit = Self.limits.indices.contains(index) ? "\(Self.limits[index])" : "+Inf"
            samples.append(.init(["le": limit], Double(count), suffix: "_bucket"))
        }
        samples.append(.init([:], state.sum, suffix: "_sum"))
        samples.append(.init([:], Double(count), suffix: "_count"))
        page.add(
            "muster_http_request_duration_seconds", .histogram,
            "Time from the end of a request to its answer.", samples)
    }
}
