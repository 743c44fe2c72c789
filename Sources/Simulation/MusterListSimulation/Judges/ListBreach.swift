/// A promise about member lists that a run has broken.
package struct ListBreach: Error, CustomStringConvertible {
    /// What Muster promises.
    package enum Promise: Sendable {
        /// A name, a disk and an address each belong to one running process.
        case identity
        /// Silence counts only while the node could have been heard, and dead members go in the end.
        case silence
        /// No data is overwritten or given up without a person, and none is assumed where there is none.
        case data
        /// What services read is whole, and in order.
        case versions
        /// After the faults, every running node becomes a member, and every request has its answer.
        case convergence
        /// No manager contradicts itself, reports an error or gives up.
        case manager
        /// The journal passes an audit, and snapshots change nothing.
        case journal
    }

    package let promise: Promise
    package let text: String

    init(_ promise: Promise, _ text: String) { (self.promise, self.text) = (promise, text) }

    package var description: String { "\(promise): \(text)" }
}
