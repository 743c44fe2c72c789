// What the record of a change says.

extension Change {
    /// Whether the node replaces itself.
    package var isInPlace: Bool { newcomer?.node == node }

    /// Whether the node replaces itself and still has the old store (rule 1.5).
    package var rejoinsAfterClearingDisk: Bool { newcomer == own }

    /// Whether the node is its own one or its newcomer.
    package func joins(_ node: NodeID) -> Bool { node == self.node || node == newcomer?.node }

    /// Whether automation started it, and no request waits for it.
    package var isAutomatic: Bool { reason != .request && reason != .leave && requests.isEmpty }

    /// Whether it takes the node out of all groups, without a successor.
    package var removesNode: Bool { kind.isRemoval && groups == .all }

    /// The record for another attempt. A stalled change has answered its requests.
    package var resumed: Change {
        var again = self
        (again.phase, again.requests) = (.active, isStalled ? [] : requests)
        return again
    }

    /// Whether the change waits for a retry.
    package var isStalled: Bool { if case .stalled = phase { true } else { false } }
}

extension Change.Kind {
    /// Whether it removes or demotes a voter.
    package var removesMember: Bool {
        switch self {
        case .remove, .leave, .demote, .replace: true
        case .join, .promote, .transfer: false
        }
    }

    /// Whether a removal supersedes it (rule 6.1).
    package var givesWayToRemoval: Bool {
        switch self {
        case .join, .promote, .demote: true
        case .remove, .leave, .transfer, .replace: false
        }
    }

    /// Whether it removes the node from the cluster.
    package var isRemoval: Bool { self == .remove || self == .leave }
}

extension Step {
    /// The command in progress, issued or in doubt; nil if there is none.
    package var outstanding: IssuedCommand? {
        get {
            switch phase {
            case .issued(let outstanding), .inDoubt(let outstanding): outstanding
            case .ready, .failed: nil
            }
        }
        set {
            guard let newValue else { return }
            let isInDoubt = if case .inDoubt = phase { true } else { false }
            phase = isInDoubt ? .inDoubt(newValue) : .issued(newValue)
        }
    }

    /// Whether a command is in progress.
    package var hasCommand: Bool {
        switch phase {
        case .issued, .inDoubt: true
        case .ready, .failed: false
        }
    }

    package var hasFailed: Bool { if case .failed = phase { true } else { false } }

    /// Why the step has failed; nil if it has not.
    package var failure: Refusal? {
        if case .failed(let refusal) = phase { refusal } else { nil }
    }

}
