/// When and why a claim has ended.
package struct ClaimEnd: Hashable, Sendable {
    package var at: Timestamp
    package var why: Reason

    package init(at: Timestamp, why: Reason) {
        self.at = at
        self.why = why
    }

    /// Why a hold, a permit or a pause ended.
    package enum Reason: String, CaseIterable, Hashable, Sendable {
        case request
        case expired
        /// The node has been away, and has caught up.
        case back
        /// The node has returned without its data, and needs a replacement.
        case diskLost
        /// The owner of the permit has got a new one in its place.
        case renewed
    }
}
