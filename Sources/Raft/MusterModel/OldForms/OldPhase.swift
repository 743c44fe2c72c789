/// A state of a change that only releases without seats enter.
package enum OldPhase: Hashable, Sendable {
    /// The change failed, and what it has added is still there.
    case rollingBack(Refusal)

    /// Why the change does not continue.
    package var refusal: Refusal {
        switch self {
        case .rollingBack(let refusal): refusal
        }
    }
}

extension Change {
    /// Why a release without seats has begun to take the change back; nil if none has.
    package var oldFailure: Refusal? { if case .old(let old) = phase { old.refusal } else { nil } }

    /// Whether a release without seats has cancelled this removal after it had begun. It recorded
    /// the removal again, with only the groups that the node was leaving.
    package var isCancelledRemoval: Bool { kind.isRemoval && !removesNode }
}
