package import MusterFormat
package import MusterLog
import MusterValues

/// An error of a log, as its server tells it to a client.
///
/// Only errors of the request itself keep their kind. A client can do nothing about the server's file
/// or brokers but wait, so all others become `unavailable`.
package struct LogFailure: Hashable, Sendable {
    private var kind = "unavailable"
    private var reason = ""
    private var position = Position.zero
    private var kept = OffsetRange.zero
    private var bytes: UInt32 = 0
    private var limit: UInt32?

    package init(_ error: LogError) {
        switch error {
        case .full(_, let why): (kind, reason) = ("full", why)
        case .tooLarge(_, let size, let most):
            (kind, bytes) = ("tooLarge", UInt32(clamping: size))
            limit = most.map { UInt32(clamping: $0) }
        case .offsetOutOfRange(let place, let range):
            (kind, position, kept) = ("offsetOutOfRange", place, OffsetRange(range))
        case .topicMissing(_, let place): (kind, position.partition) = ("topicMissing", place)
        case .replaced: kind = "replaced"
        case .unavailable(_, let why): reason = why
        case .brokers(_, let fault): reason = fault.sentence
        default: reason = "its server reports: \(error)"
        }
    }

    init(_ rejection: Rejection) {
        switch rejection {
        case .unreadable(let why): (kind, reason) = ("unreadable", why)
        case .forbidden(let why): (kind, reason) = ("forbidden", why)
        case .tooLarge(let size):
            (kind, bytes) = ("tooLarge", UInt32(clamping: size))
            limit = UInt32(CloudEvent.inputBytesMax)
        case .misplaced: reason = "the cluster belongs to another partition"
        }
    }

    func error(of log: String) -> LogError {
        switch kind {
        case "full": .full(log: log, reason: reason)
        case "tooLarge": .tooLarge(log: log, bytes: Int(bytes), limit: limit.map { Int($0) })
        case "offsetOutOfRange": .offsetOutOfRange(position, kept: kept.value)
        case "topicMissing": .topicMissing(log: log, position.partition)
        case "unreadable": .unreadable(log: log, reason: reason)
        case "forbidden": .permission(log: log, reason: reason)
        case "replaced": .replaced(log: log)
        default: .unavailable(log: log, reason: reason)
        }
    }
}

extension LogFailure: WireObject {
    package static var zero: Self { Self(.unavailable(log: "", reason: "")) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("kind", &kind, "The kind; an unknown one means unavailable.")
        try field("reason", &reason, default: "", "The reason.")
        try field("position", &position, default: .zero, "The position or partition.")
        try field("kept", &kept, default: .zero, "The offsets that can be read.")
        try field("bytes", &bytes, default: 0, "The size of the record.")
        try field("limit", &limit, "The largest size.")
    }
}
