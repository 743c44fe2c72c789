package import MusterModel
package import MusterVerdicts

/// A matter that does not end without a person.
package struct Concern: Sendable {
    package let matter: Matter
    /// What it waits for at this moment; nil if a manager acts on it.
    package let wait: Wait?
    package let kind: Kind

    /// How that shows.
    package enum Kind: Sendable {
        /// Only a person can end its wait.
        case needsPerson
        /// The evidence that it waits for should have come.
        case overdue(since: Timestamp)
        /// It waits in a cycle, or for something that nobody works on.
        case stuck
        /// It begins again and again without success.
        case repeats(Repetition)
        /// The command of its step has failed so often.
        case fails(times: UInt32)
    }
}

extension Concern {
    /// What concerns in different groups have in common if one remedy helps with all of them.
    struct Cause: Hashable {
        /// The matter without its group.
        let matter: Matter
        /// The node that gives a replica up; nil if there is none.
        let giver: NodeID?
        let code: Refusal.Code?
    }

    var cause: Cause {
        let anyGroup = GroupID(unchecked: "")
        var giver: NodeID?
        if case .repeats(let series) = kind { giver = series.aim.node }
        switch matter {
        case .seat(let node, _):
            // A step that fails has a command in progress at one moment, and pauses at the next.
            let code: Refusal.Code? =
                if case .fails = kind { .commandRejected } else { wait?.refusal?.code }
            return Cause(matter: .seat(node, nil), giver: nil, code: code)
        case .dispute: return Cause(matter: .dispute(anyGroup), giver: nil, code: nil)
        // A move that fails again and again is in progress at one moment, and pauses at the next.
        case .move, .replicas: return Cause(matter: .replicas(anyGroup), giver: giver, code: nil)
        case .liveness, .removal, .proposals, .change, .placement, .drain, .hold, .request:
            return Cause(matter: matter, giver: nil, code: nil)
        }
    }
}
