/// The ordinary holds of a node, or the pauses of a cluster.
///
/// One claim can be without an id, and it comes first. Journals from before 0.46 have only that one.
package struct Claims: Hashable, Sendable {
    package private(set) var all: [Claim] = []

    /// How many claims a list can have.
    package static let countMax = 64

    package init() {}

    /// The claim with this id. Setting nil ends it.
    package subscript(id: RequestID?) -> Claim? {
        get { all.first { $0.id == id } }
        set {
            if self[id] == newValue { return }
            all.removeAll { $0.id == id }
            if let newValue { all.insert(newValue, at: id == nil ? 0 : all.count) }
        }
    }

    /// The claims with an id.
    package var identified: [Claim] {
        get { all.filter { $0.id != nil } }
        set { all = all.filter { $0.id == nil } + newValue }
    }

    /// The claim that ends last; nil if there is none.
    package var longest: Claim? { all.max { $0.until < $1.until } }

    /// When the last claim ends; nil if none lasts beyond this moment.
    package func end(after now: Timestamp) -> Timestamp? {
        longest.flatMap { now < $0.until ? $0.until : nil }
    }

    /// The claims that have not expired.
    package func live(at now: Timestamp) -> [Claim] { all.filter { now < $0.until } }
}
