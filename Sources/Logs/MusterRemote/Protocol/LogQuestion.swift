package import MusterFormat
package import MusterLog
package import MusterValues

/// What a client asks the server of a log: the body of `POST /log/v1/OPERATION`.
///
/// Both sides ignore unknown fields, so they may have different releases.
package struct LogQuestion: Sendable {
    /// The positions to read from. Operations on a partition take that of the first one.
    package var positions: [Position] = []
    package var since = Timestamp.zero
    package var records: [NewRecord] = []
    /// The log that the positions belong to; nil: any.
    package var generation: Hash?
    package var max: UInt32 = 1
    /// How long the server may wait for records.
    package var wait = Duration.zero
    /// Whether the reader has been at the end. Records that it may not see then do not end the wait.
    package var isFollowing = false

    /// The methods of `EventLog` that a server offers.
    package enum Operation: String, CaseIterable, Sendable {
        case facts, topics, report, range, offset, held, record, fetch, append
    }

    /// The segments before the operation.
    package static let path = ["log", "v1"]
    /// The most records of one request, and its largest body.
    package static let recordsMax = 256
    package static let bytesMax = 1 << 20
    /// The longest wait. Some proxies end a request after 15 seconds.
    package static let waitMax = Duration.seconds(10)
}

extension LogQuestion: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("positions", &positions, default: [], "The positions.")
        try field("since", &since, default: .zero, "The earliest append time.")
        try field("records", &records, default: [], "The records to append, in order.")
        try field("generation", &generation, "The log that the positions belong to.")
        try field("max", &max, default: 1, "The most records of the answer.")
        try field("wait", &wait, default: .zero, "How long the server may wait for records.")
        try field("following", &isFollowing, default: false, "Whether the end was reached before.")
    }
}
