internal import MusterValues

/// Which nodes need a new record in the topic `members`, and when may that record be published?
///
/// Such a record is the *view* of a node. Journal records that are read together often change a
/// view several times, and only the newest view is published. Large views are rate limited: a node
/// in 2,000 groups gets at most one view per second. Views leave in the order of their first
/// change.
struct ChangedViews: Sendable {
    private var changes: [Change] = []
    private var indexes: [Key: Int] = [:]
    private var rateLimitedUntil: [Key: Duration] = [:]
    /// When the first of the waiting changes can be published; nil if none waits.
    private(set) var due: Duration?
    /// Whether a view could not be published and waits for the next attempt.
    var hasFailed: Bool { changes.contains { $0.retryAt > .zero } }

    var isEmpty: Bool { changes.isEmpty }

    struct Change: Sendable {
        let pipeline: Int
        let node: NodeID
        /// The correlation id of the last decision that changed the view.
        var correlation: String
        /// Whether the node was forgotten. It may have come back since.
        var isForgotten = false
        fileprivate var retryAt: Duration = .zero

        fileprivate var key: Key { Key(pipeline: pipeline, node: node) }
    }

    fileprivate struct Key: Hashable {
        let pipeline: Int
        let node: NodeID
    }

    mutating func note(_ pipeline: Int, _ node: NodeID, _ correlation: String) {
        if let index = indexes[Key(pipeline: pipeline, node: node)] {
            changes[index].correlation = correlation
        } else {
            add(Change(pipeline: pipeline, node: node, correlation: correlation))
        }
    }

    private mutating func add(_ change: Change) {
        indexes[change.key] = changes.count
        changes.append(change)
    }

    /// Notes that a changed node was forgotten.
    mutating func forget(_ pipeline: Int, _ node: NodeID) {
        guard let index = indexes[Key(pipeline: pipeline, node: node)] else { return }
        changes[index].isForgotten = true
    }

    /// Starts the rate limit after a large view was published.
    mutating func published(_ pipeline: Int, _ node: NodeID, groups: Int, at now: Duration) {
        if groups <= Self.groupsWithoutRateLimitMax { return }
        rateLimitedUntil[Key(pipeline: pipeline, node: node)] = now + .milliseconds(groups / 2)
    }

    private static let groupsWithoutRateLimitMax = 100

    /// Takes back a view that could not be published. The view and its later changes wait until
    /// `retryAt`.
    mutating func fail(
        _ pipeline: Int, _ node: NodeID, _ correlation: String, isForgotten: Bool = false,
        until retryAt: Duration
    ) {
        let key = Key(pipeline: pipeline, node: node)
        if indexes[key] == nil { note(pipeline, node, correlation) }
        guard let index = indexes[key] else { return }
        changes[index].retryAt = retryAt
        if isForgotten { changes[index].isForgotten = true }
        due = min(due ?? retryAt, retryAt)
    }

    /// Lets all waiting changes be published now, except for those that have failed.
    mutating func liftRateLimits() {
        rateLimitedUntil = [:]
        if due != nil { due = changes.map(\.retryAt).min() }
    }

    /// Returns the changes that can be published, and removes them from the list.
    mutating func take(at now: Duration) -> [Change] {
        let all = changes
        changes = []
        indexes.removeAll(keepingCapacity: true)
        due = nil
        return all.filter { change in
            let rateLimitEnd = change.isForgotten ? nil : rateLimitedUntil[change.key]
            let start = max(change.retryAt, rateLimitEnd ?? .zero)
            guard start > now else {
                rateLimitedUntil[change.key] = nil
                return true
            }
            add(change)
            due = min(due ?? start, start)
            return false
        }
    }
}
