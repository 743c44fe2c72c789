extension Permit {
    /// What the owner of a permit was told to expect.
    package enum Ending: String, CaseIterable, Hashable, Sendable {
        /// An old form: the permit was for one restart. It now ends like any other.
        case back
        /// Its owner says that the work is finished, and the node is healthy after that.
        case finished
    }
}
