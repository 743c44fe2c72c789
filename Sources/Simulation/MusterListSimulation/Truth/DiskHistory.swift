package import MusterModel

/// What a disk has really held.
package struct DiskHistory: Sendable {
    /// What a disk holds at one time.
    package struct Content: Equatable, Sendable {
        /// What its node finds on it.
        package enum Kind: Sendable {
            case empty
            /// A finished copy that the service has not used yet.
            case copy
            /// Data that the service has used, in this list or before it.
            case data
        }

        package var kind: Kind
        /// The number of the disk on which this data began. A copy passes it on.
        package var lineage: Int
        /// The generation of the data: the writes of the service that it includes.
        package var writes: Set<Int> = []
        /// The member whose data it is; nil if the service does not use it.
        package var owner: String?
        /// Whether it began as an empty disk that no event could tell from a member's disk.
        package var isHollow = false
        /// Whether the log shows that it has the data: no restart since the founder has left that open.
        package var isVouchedFor = true
    }

    package var states: [(since: Timestamp, content: Content)]
    var startCount = 0
    var isLost = false

    init(_ content: Content, at now: Timestamp) { states = [(now, content)] }

    var content: Content { states[states.count - 1].content }

    /// What it held just before that time, or at first.
    func content(at moment: Timestamp) -> Content { states[place(at: moment)].content }

    /// What it held at any moment of that time.
    func contents(in window: ClosedRange<Timestamp>) -> [Content] {
        states[place(at: window.lowerBound)...].prefix { $0.since <= window.upperBound }
            .map(\.content)
    }

    /// The last moment up to that time at which this member has used it; its beginning if it never has.
    func lastUse(by name: String, upTo moment: Timestamp) -> Timestamp {
        let place = place(at: moment)
        guard let used = states[...place].lastIndex(where: { $0.content.owner == name }) else {
            return states[0].since
        }
        return used == place ? moment : states[used + 1].since
    }

    mutating func change(at now: Timestamp, _ edit: (inout Content) -> Void) {
        var new = content
        edit(&new)
        if new != content { states.append((now, new)) }
    }

    private func place(at moment: Timestamp) -> Int {
        states.lastIndex { $0.since < moment } ?? 0
    }
}
