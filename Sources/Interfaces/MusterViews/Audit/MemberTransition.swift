package import MusterModel

/// A node becomes a member, gets another role, or ceases to be a member.
package struct MemberTransition: Sendable {
    package let node: NodeID
    /// Nil if the node was no member.
    package let before: Role?
    /// Nil if the node is no member any more.
    package let after: Role?
    package let motive: Motive
    /// What the event behind it claims as its source; nil if no event is behind it, as for silence.
    package var source: String?

    /// What a member is in its cluster.
    package enum Role: String, CaseIterable, Sendable, ResultConvertible {
        /// It votes in at least one group.
        case voter
        /// It is in a group, but votes in none.
        case learner
        /// It is in a list of members, or in a cluster that places replicas.
        case member
    }

    /// Why it happens, and who has asked for it.
    package struct Motive: Sendable {
        package var cause: Cause
        /// Nil if nobody has asked.
        package var author: RequestAuthor?
        /// In the words of the author or of the node; empty if they gave none.
        package var reason = ""

        package init(_ cause: Cause, by author: RequestAuthor? = nil) {
            self.cause = cause
            self.author = author
            reason = author?.reason ?? ""
        }
    }

    /// The kind of a motive.
    package enum Cause: String, CaseIterable, Sendable, ResultConvertible {
        case founder, request, policy, replacement, silence, nodeDown, leave, external
        case cancelled, groupDeleted, newRole
    }

    /// The kinds of transition, as `muster log` names them.
    package enum Kind: String, CaseIterable {
        case membershipBegan, roleChanged, membershipEnded
    }

    package var kind: Kind {
        before == nil ? .membershipBegan : after == nil ? .membershipEnded : .roleChanged
    }

    var sentence: String {
        let change = after.map { "became a \($0.rawValue)" } ?? "ceased to be a member"
        return "\(node) \(change), because \(explanation)" + Narrator.quoted(motive.reason)
    }

    private var explanation: String {
        switch motive.cause {
        case .founder: "it was there from the beginning"
        case .request: "\(motive.author?.name ?? "somebody") asked for it"
        case .policy: after == nil ? "a rule of Muster decided it" : "the policy lets it join"
        case .replacement: after == nil ? "it was replaced" : "it replaces a member"
        case .silence: "it stayed silent"
        case .nodeDown: "it was reported as down, and stayed down"
        case .leave: "it asked to be removed"
        case .external: "of a change in the engine itself, not by Muster"
        case .cancelled: "its join was given up"
        case .groupDeleted: "its last group was deleted"
        case .newRole: "it got another role"
        }
    }
}
