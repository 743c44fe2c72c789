package import MusterValues

/// The CloudEvents attributes that a publisher chooses.
package struct EventOrigin: Hashable, Sendable {
    /// Unique among the events of the source.
    package var id: String
    /// The publisher, as a URI reference.
    package var source: String
    /// The publisher's time. It does not influence decisions.
    package var time: Timestamp?
    package var correlation: String?
    /// The id of the event that this one follows from, for instance a command.
    package var causation: String?
    package var traceParent: String?
    package var traceState: String?

    package init(
        id: String, source: String, time: Timestamp? = nil, correlation: String? = nil,
        causation: String? = nil, traceParent: String? = nil, traceState: String? = nil
    ) {
        self.id = id
        self.source = source
        self.time = time
        self.correlation = correlation
        self.causation = causation
        self.traceParent = traceParent
        self.traceState = traceState
    }
}
