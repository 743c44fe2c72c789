package import MusterValues

/// An operating error of a log. It is neither the refusal of a request nor a bug.
///
/// `description` is a sentence for the user: the log, the problem and the solution. It contains the
/// URL and the backend's text without changes. The code that prints the sentence must escape it.
package enum LogError: Error, Hashable, Sendable {
    /// The log does not answer: it is busy for longer than the time-out, reading or writing failed,
    /// or no broker is available. Try again after a pause. An append may have succeeded.
    case unavailable(log: String, reason: String)
    /// Kafka does not serve this client, for a known reason. Unless the fault is final, try again
    /// after a pause. An append may have succeeded.
    case brokers(log: String, BrokerFault)
    /// There is no space for another record. No record was written in part, and reading works. Keep
    /// the record and try again after a pause. Appends succeed when there is space again.
    case full(log: String, reason: String)
    /// The record is larger than the limit of the log; nil: than the limit of its topic. Do not try
    /// again.
    case tooLarge(log: String, bytes: Int, limit: Int?)
    /// The server of the log cannot read the message. Do not try it again.
    case unreadable(log: String, reason: String)
    /// A position was deleted by retention, or is beyond the end because records were lost. The
    /// reader must choose a new position.
    case offsetOutOfRange(Position, kept: Range<Offset>)
    /// Another log has taken the place of the one that a reader began with, so its positions mean
    /// nothing. Start again.
    case replaced(log: String)
    /// The topic or the partition does not exist. Create the topics. Do not try again before that.
    case topicMissing(log: String, TopicPartition)
    /// A topic exists with other settings. Stop: only a person can decide.
    case topicDiffers(log: String, Topic, found: String, wanted: String)
    /// A topic exists with settings that are unsafe for Muster. Stop: only a person can decide.
    case topicUnsafe(log: String, LogReport.Finding)
    /// The log does not exist, and opening it for reading does not create it. Stop.
    case missing(log: String, reason: String)
    /// The file is not a Muster log. It was not changed. Stop.
    case notALog(log: String, reason: String)
    /// The log was written by a newer program. It was not changed. Stop.
    case incompatible(log: String, found: Int, supported: Int)
    /// The stored data is inconsistent, for example a bad page or a malformed row. Stop, and never
    /// skip the data.
    case damaged(log: String, reason: String)
    /// A file that is read as a log, such as a backup, is unusable. The text is complete. Stop.
    case badCopy(String)
    /// The process lacks the permission to read or write the log. Stop.
    case permission(log: String, reason: String)
    /// The backend cannot keep its promises on this file system (no shared memory for WAL, no full
    /// synchronisation). Stop.
    case unsafePlace(log: String, reason: String)
    /// The brokers reject a request permanently, for example because of a setting. Stop.
    case refused(log: String, reason: String)
    /// The log was opened only for reading. This is a bug of the caller, or a wrong option.
    case readOnly(log: String)
    /// The log and all its readers were closed. End.
    case closed(log: String)
    /// The URL is not that of a log. Stop.
    case badURL(String, reason: String)

    /// A client property is unknown or malformed, or the user may not set it; nil: a combination of
    /// properties is invalid. Stop.
    case badProperty(String?, reason: String)

    /// Whether the same call may succeed later, by itself or after somebody has freed space.
    package var isTransient: Bool {
        switch self {
        case .unavailable, .full: true
        case .brokers(_, let fault): !fault.isFinal
        default: false
        }
    }
}

extension LogError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unavailable(let log, let reason):
            "the log \(log) does not answer: \(reason); try again"
        case .brokers(let log, let fault) where fault.cause == .unreachable:
            "the log \(log) does not answer: \(fault.detail); \(fault.remedy)"
        case .brokers(let log, let fault): "the log \(log) cannot be used: \(fault.sentence)"
        case .full(let log, let reason):
            "the log \(log) is full: \(reason); free some space, and writing continues by itself"
        case .tooLarge(let log, let bytes, let limit):
            "a record of \(bytes) bytes is too large for the log \(log): "
                + (limit.map { "at most \($0) bytes" } ?? Self.limitOfTopic)
        case .offsetOutOfRange(let position, let kept): Self.describe(position, kept)
        case .unreadable(let log, let reason):
            "the server of \(log) cannot read a message: \(reason)"
        case .replaced(let log): "the log \(log) was replaced or restored; start again"
        case .topicMissing(let log, let partition):
            "the log \(log) has no topic \(partition.topic.name) with a partition "
                + "\(partition.partition); \(Self.remedy(for: partition.topic))"
        case .topicDiffers(let log, let topic, let found, let wanted):
            "the topic \(topic.name) of the log \(log) has \(found), not the requested \(wanted); "
                + "request the existing value or choose another log"
        case .topicUnsafe(let log, let finding):
            "the topic \(finding.topic.name) of the log \(log) has \(finding.found), and Muster "
                + "needs \(finding.wanted): otherwise \(finding.cost); change it with the tools of "
                + "Kafka and start again"
        case .missing(let log, let reason):
            "the log \(log) does not exist: \(reason)"
        case .notALog(let log, let reason):
            "the log \(log) is not a Muster log: \(reason); it was not changed; choose another path"
        case .incompatible(let log, let found, let supported):
            "the log \(log) has the format \(found), but this program supports only \(supported); "
                + "the log was not changed; use a newer version of muster"
        case .damaged(let log, let reason):
            "the log \(log) is damaged: \(reason); stop all programs that use it, keep a copy, and "
                + "restore it from a backup"
        case .badCopy(let sentence): sentence
        case .permission(let log, let reason):
            "the log \(log) is not accessible: \(reason); check \(Self.permissions(of: log))"
        case .unsafePlace(let log, let reason):
            "the log \(log) is not safe on its file system: \(reason); use a local file system"
        case .refused(let log, let reason):
            "the log \(log) rejects the request: \(reason)"
        case .readOnly(let log):
            "the log \(log) was opened only for reading; open it for writing"
        case .closed(let log):
            "the log \(log) is closed; open it again"
        case .badURL(let url, let reason):
            "\"\(url)\" is not the URL of a log: \(reason)"
        case .badProperty(let name, let reason):
            "the Kafka client \(name.map { "property \($0)" } ?? "properties"): \(reason)"
        }
    }

    private static func permissions(of log: String) -> String {
        if log.hasPrefix("https:") { return "--credential, and `muster token list` at the server" }
        return log.hasPrefix("kafka:")
            ? "the user and its permissions on the brokers"
            : "the owner and the mode of the file and its directory"
    }

    /// Creating a new journal does not replace one that existed before.
    private static func remedy(for topic: Topic) -> String {
        topic == .journal
            ? "if it existed before, restore it"
            : "create the topics with `muster topics create`. If a client has created this one with "
                + "fewer partitions, delete it first"
    }

    private static let limitOfTopic =
        "its topic has a lower limit; `muster topics describe` shows its max.message.bytes"

    private static func describe(_ position: Position, _ kept: Range<Offset>) -> String {
        let topic = position.partition.topic.name
        let place = "\(topic), partition \(position.partition.partition)"
        if position.offset < kept.lowerBound {
            return "offset \(position.offset) of \(place) was deleted; "
                + "the first available offset is \(kept.lowerBound)"
        }
        return "offset \(position.offset) of \(place) is beyond the end \(kept.upperBound): "
            + "records were lost, or this is another log"
    }
}
