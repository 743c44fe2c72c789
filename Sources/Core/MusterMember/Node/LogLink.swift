internal import MusterLog
internal import MusterRuntime
internal import MusterValues

/// How a node reaches its log.
enum LogLink: Sendable {
    /// A lasting error of this log ends the node.
    case open(MemberFeed)
    /// No error ends the node. It opens the log again after each.
    case reopening(@Sendable () async throws -> any EventLog)

    private static let pause = Duration.seconds(1)

    /// Nil if the log is not always the same.
    var feed: MemberFeed? {
        switch self {
        case .open(let feed): feed
        case .reopening: nil
        }
    }

    /// - Parameter work: uses the log until the task is cancelled.
    func use(for cluster: ClusterID, logger: Logger, _ work: (MemberFeed) async throws -> Void)
        async throws
    {
        switch self {
        case .open(let feed): try await ClientError.translatingLog { try await work(feed) }
        case .reopening(let open):
            var lastProblem: String?
            while true {
                var log: (any EventLog)?
                do {
                    let opened = try await open()
                    log = opened
                    try await work(MemberFeed(cluster, log: opened, logger: logger))
                } catch {
                    if "\(error)" != lastProblem, !Task.isCancelled {
                        logger.warning("the node keeps trying to reach its list: \(error)")
                    }
                    lastProblem = "\(error)"
                }
                await log?.close()
                try await Task.sleep(for: Self.pause)
            }
        }
    }
}
