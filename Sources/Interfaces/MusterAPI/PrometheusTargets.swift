import MusterCommandLine
import MusterFollow
import MusterHTTP
import MusterLog
import MusterLogChoice
import MusterMember
import MusterReading
import MusterRuntime
import MusterValues
import Synchronization

/// Answers Prometheus' `http_sd` with the list of `muster follow --format prometheus`.
///
/// After an error, Prometheus keeps the targets that it has. So an empty list is one, unless the request allows it.
final class PrometheusTargets: Sendable {
    private let log: SharedLog
    private let logger: Logger
    /// Nil until the log is open.
    private let readers = Mutex<ReaderPool?>(nil)

    init(_ log: SharedLog, logger: Logger) {
        self.log = log
        self.logger = logger
    }

    func answer(_ query: [HTTPRequest.Field]) async -> HTTPResponse {
        func values(_ name: String) -> [String] { query.filter { $0.name == name }.map(\.value) }
        do {
            guard query.allSatisfy({ ["cluster", "where", "allow-empty"].contains($0.name) }),
                let cluster = values("cluster").last
            else {
                throw CommandError.usage("this needs cluster, and also takes where and allow-empty")
            }
            let labels = try LabelFilter.labels(values("where"))
            let list = Endpoints(
                try await feed(.checked(cluster, "cluster")).membership(), where: labels)
            guard list.isKnown else {
                return .problem(404, "the topic members has no node of \(cluster)")
            }
            let rendered = ListFormat.prometheus.render(list)
            guard rendered.count > 0 || values("allow-empty").last == "true" else {
                return .problem(
                    503, "the list is empty", advice: "allow-empty=true lets it through")
            }
            return HTTPResponse(200, "application/json", rendered.text)
        } catch let error as CommandError {
            return .problem(error)
        } catch ClientError.invalid {
            return .problem(409, "this is a Raft cluster, and only a list of members has targets")
        } catch {
            return .problem(503, "\(error)").with("Retry-After", "1")
        }
    }

    private func feed(_ cluster: ClusterID) throws -> MemberFeed {
        let opened = try log.log(for: .read)
        let pool = readers.withLock { pool in
            pool = pool ?? ReaderPool(opened)
            return pool
        }
        return MemberFeed(cluster, log: opened, logger: logger, readers: pool)
    }
}
