package import MusterFormat
package import MusterLog
package import MusterValues

/// The answer of a log to a `LogQuestion`. Each operation fills its own fields.
package struct LogAnswer: Sendable {
    package var generation: Hash?
    package var failure: LogFailure?
    package var facts: LogFacts?
    /// Whose credential the client has shown.
    package var owner: CredentialOwner?
    /// Whether the disk of the log is full. It comes with the facts.
    package var isFull = false
    package var topics: [TopicSettings] = []
    package var report: LogReport?
    package var range: OffsetRange?
    package var offset: Offset?
    package var record: LogRecord?
    package var batches: [Batch] = []
    /// Whether the batches reach the end of all partitions.
    package var isAtEnd = false
    /// One for each record to append.
    package var receipts: [Receipt] = []

    /// The records that a client may see, up to a position.
    package struct Batch: Hashable, Sendable {
        package var records: [LogRecord]
        package var next: Position

        package init(_ records: [LogRecord], next: Position) {
            self.records = records
            self.next = next
        }
    }

    /// The result of an append.
    package struct Receipt: Hashable, Sendable {
        private var place = Appended(offset: .zero, appended: .zero)
        private(set) var failure: LogFailure?

        package init(rejecting rejection: Rejection) { failure = LogFailure(rejection) }

        package init(_ result: Result<Appended, LogError>) {
            switch result {
            case .success(let appended): place = appended
            case .failure(let error): failure = LogFailure(error)
            }
        }

        func result(of log: String) -> Result<Appended, LogError> {
            failure.map { .failure($0.error(of: log)) } ?? .success(place)
        }
    }
}

extension LogAnswer: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("generation", &generation, "The log that answers.")
        try field("failure", &failure, "Why there is no result.")
        try field("facts", &facts, "The partitions.")
        try field("holder", &owner, "The client.")
        try field("topics", &topics, default: [], "The topics.")
        try field("report", &report, "The settings and their problems.")
        try field("range", &range, "The offsets.")
        try field("offset", &offset, "The offset.")
        try field("record", &record, "The record.")
        try field("batches", &batches, default: [], "The records, by partition.")
        try field("atEnd", &isAtEnd, default: false, "Whether no more records exist.")
        try field("receipts", &receipts, default: [], "The results of the appends.")
        try field("full", &isFull, default: false, "Whether the disk of the log is full.")
    }
}

extension LogAnswer.Batch: WireObject {
    package static var zero: Self { Self([], next: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("records", &records, "The records, in order.")
        try field("next", &next, "Where reading continues.")
    }
}

extension LogAnswer.Receipt: WireObject {
    package static var zero: Self { Self(.success(Appended(offset: .zero, appended: .zero))) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("offset", &place.offset, "The offset.")
        try field("appended", &place.appended, "The append time.")
        try field("failure", &failure, "Why neither is known.")
    }
}

/// A range of offsets.
package struct OffsetRange: WireObject, Hashable {
    private var start: Offset
    private var end: Offset

    package static var zero: Self { Self(Offset.zero..<Offset.zero) }

    package init(_ range: Range<Offset>) { (start, end) = (range.lowerBound, range.upperBound) }

    var value: Range<Offset> { min(start, end)..<end }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("start", &start, "The first offset.")
        try field("end", &end, "The offset after the last one.")
    }
}
