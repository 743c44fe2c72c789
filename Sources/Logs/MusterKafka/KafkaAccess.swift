import Glibc
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// What the parts of one log share: the settings that work, and the recent faults.
///
/// librdkafka reads certificates and passwords only once. So a thread watches their files, and tries
/// changed ones with a new client. Only if the brokers accept that client does it become `query`.
/// The producer, the readers and the member of the group then replace their own clients.
final class KafkaAccess: Sendable {
    private let current: Mutex<KafkaQuery>
    private let recent = Mutex(RecentFaults<Work>())
    private let closed = Latch()

    /// A success ends the fault of the same work.
    enum Work: Hashable {
        case listing, asking, reading, inspecting, renewing
        case appending(TopicPartition)
        /// The success of a smaller record does not end this one.
        case appendingLargeRecord
    }

    /// The brokers may get a new password later than its file.
    private static let retryPause = Duration.seconds(5)

    init(_ query: KafkaQuery) {
        current = Mutex(query)
        if !query.settings.stamps.isEmpty { BlockingThread.start { [self] in followFiles() } }
    }

    var query: KafkaQuery { current.withLock { $0 } }

    func isCurrent(_ client: KafkaClient) -> Bool { client.settings === query.settings }

    var faults: [BrokerFault] {
        BrokerFault.ordered(recent.withLock { $0.all } + query.settings.connections.throttles)
    }

    /// - Parameter fault: nil if the work has succeeded.
    func note(_ fault: BrokerFault?, in work: Work) { recent.withLock { $0.set(fault, for: work) } }

    func close() async {
        closed.open()
        await query.end()
    }

    private func followFiles() {
        var previous = query.settings.stamps
        var nextAttempt = ContinuousClock.now
        while !closed.isOpen {
            let used = query.settings.stamps
            let present = used.map { FileStamp($0.path) }
            if present == used {
                note(nil, in: .renewing)
            } else if present != previous {
                // Somebody is writing. The files have to rest for one round.
                nextAttempt = .now
            } else if nextAttempt <= .now {
                renew()
                nextAttempt = .now + Self.retryPause
            }
            previous = present
            sleep(1)
        }
    }

    private func renew() {
        let options = query.options
        do throws(LogError) {
            let renewed = try KafkaQuery(KafkaSettings(options, isRenewal: true))
            // The first lines of a properties file may suffice for an anonymous login without rights.
            let visible = try renewed.partitionCounts()
            let known = query.latestCounts.withLock { $0 }
            if let hidden = Topic.allCases.first(where: { known[$0] != nil && visible[$0] == nil })
            {
                throw .permission(
                    log: options.url,
                    reason: "the topic \(renewed.client.name(of: hidden)) may not be seen")
            }
            // The old clients end outside the lock, because that may take seconds.
            _ = current.withLock { exchange(&$0, with: renewed) }
            recent.withLock { $0 = RecentFaults() }
            options.logger.notice("the renewed files for Kafka are in use")
        } catch {
            let fault = BrokerFault(.renewal, error.fault?.symptom ?? error.description)
            if !faults.contains(fault) { options.logger.warning(fault.sentence) }
            note(fault, in: .renewing)
        }
    }
}
