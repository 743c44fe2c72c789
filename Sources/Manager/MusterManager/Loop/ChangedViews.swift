internal import MusterModel

/// The nodes whose views must be published, in the order of their first change.
///
/// Journal records that are read together often change one view several times. Readers only need
/// the newest, so only that one is published. The view of a node in many groups is large, so it is
/// not published more often than its size allows.
struct ChangedViews: Sendable {
    private var changes: [Change] = []
    private var places: [Key: Int] = [:]
    /// The nodes with large views, and until when these are not published again.
    private var quiet: [Key: Duration] = [:]
    /// When the first of the waiting changes can be published; nil if none waits.
    private(set) var due: Duration?
    /// Whether a view could not be published and waits for the next attempt.
    var hasFailed: Bool { changes.contains { $0.again > .zero } }

    struct Change: Sendable {
        let pipeline: Int
        let node: NodeID
        /// The correlation of the last decision that changed it.
        var correlation: String
        /// Whether the node was forgotten. It may have come back since.
        var isForgotten = false
        /// After a failure, when to publish it again.
        fileprivate var again: Duration = .zero

        fileprivate var key: Key { Key(pipeline: pipeline, node: node) }
    }

    fileprivate struct Key: Hashable {
        let pipeline: Int
        let node: NodeID
    }

    mutating func note(_ pipeline: Int, _ node: NodeID, _ correlation: String) {
        if let place = places[Key(pipeline: pipeline, node: node)] {
            changes[place].correlation = correlation
        } else {
            add(Change(pipeline: pipeline, node: node, correlation: correlation))
        }
    }

    private mutating func add(_ change: Change) {
        places[change.key] = changes.count
        changes.append(change)
    }

    /// Notes that a changed node was forgotten.
    mutating func forget(_ pipeline: Int, _ node: NodeID) {
        guard let place = places[Key(pipeline: pipeline, node: node)] else { return }
        changes[place].isForgotten = true
    }

    /// Notes that a view with so many groups is published.
    mutating func published(_ pipeline: Int, _ node: NodeID, groups: Int, at now: Duration) {
        if groups <= Self.groupsMax { return }
        quiet[Key(pipeline: pipeline, node: node)] = now + .milliseconds(groups / 2)
    }

    /// How many groups a view has that is published after each change.
    private static let groupsMax = 100

    /// Takes back a view that could not be published. Until `again` it waits, together with later
    /// changes of the view.
    mutating func fail(
        _ pipeline: Int, _ node: NodeID, _ correlation: String, isForgotten: Bool = false,
        until again: Duration
    ) {
        let key = Key(pipeline: pipeline, node: node)
        if places[key] == nil { note(pipeline, node, correlation) }
        guard let place = places[key] else { return }
        changes[place].again = again
        if isForgotten { changes[place].isForgotten = true }
        due = min(due ?? again, again)
    }

    /// Lets all waiting changes be published now, except for those that have failed.
    mutating func hurry() {
        quiet = [:]
        if due != nil { due = changes.map(\.again).min() }
    }

    /// Returns the changes that can be published, and removes them from the list.
    mutating func take(at now: Duration) -> [Change] {
        let all = changes
        changes = []
        places.removeAll(keepingCapacity: true)
        due = nil
        return all.filter { change in
            let quietEnd = change.isForgotten ? nil : quiet[change.key]
            let start = max(change.again, quietEnd ?? .zero)
            guard start > now else {
                quiet[change.key] = nil
                return true
            }
            add(change)
            due = min(due ?? start, start)
            return false
        }
    }
}
