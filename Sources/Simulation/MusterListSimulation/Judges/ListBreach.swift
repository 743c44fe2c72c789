/// A promise about member lists that a run has broken.
package struct ListBreach: Error, CustomStringConvertible {
    /// What Muster promises.
    package enum Promise: Sendable {
        /// No manager contradicts itself, reports an error or gives up.
        case manager
        /// The journal passes an audit, and snapshots change nothing.
        case journal
        /// The versions on `commands` are complete, and each has one meaning.
        case versions
        /// `members` says the same as `commands`.
        case agreement
        /// Nobody becomes a member or a source without the data, and own data is not overwritten.
        case dataFirst
        /// The last member with the data stays.
        case lastCopy
        /// A member goes only if it leaves, by request, or after it has been down for the delay.
        case removal
        /// After the faults, the list comes to consist of the nodes that run.
        case convergence
    }

    package let promise: Promise
    let text: String

    init(_ promise: Promise, _ text: String) { (self.promise, self.text) = (promise, text) }

    package var description: String { "\(promise): \(text)" }
}
