package import MusterModel

/// A policy's members by name, as text.
package enum PolicyMembers {
    /// The members that a list of members keeps. It ignores the others.
    package static let ofList: Set = [
        "membership", "liveness", "sync", "join", "removal", "replacement", "joinPolicy", "listed",
        "concurrentSyncsMax", "concurrentSyncsPerSourceMax", "attemptsMax", "heartbeatInterval",
        "lease", "removalDelay", "copyLimit", "backoffMin", "backoffMax", "stallRetry",
    ]

    /// Whether the member has an effect in a cluster with this policy.
    static func counts(_ name: String, in policy: Policy) -> Bool {
        policy.membership == .raft || ofList.contains(name)
    }

    /// In the order in which a policy has them.
    package static func all(of policy: Policy) -> [(name: String, value: String)] {
        Policy.members.map { ("\($0.name)", text($0.value(in: policy))) }
    }

    /// The same without later members that have their initial value, as in the journal.
    package static func written(in policy: Policy) -> [(name: String, value: String)] {
        zip(Policy.members, zip(all(of: policy), all(of: Policy()))).compactMap { member, values in
            member.isAlwaysWritten || values.0.value != values.1.value ? values.0 : nil
        }
    }

    /// The members that differ between two policies.
    package static func changes(from old: Policy, to new: Policy) -> [PolicyChange] {
        zip(all(of: old), all(of: new)).compactMap { old, new in
            old.value == new.value
                ? nil : PolicyChange(name: old.name, from: old.value, to: new.value)
        }
    }

    /// The changed settings in brackets: ` (lease 8 s, votersMin 3)`; empty without changes.
    package static func words(_ patch: PolicyPatch) -> String {
        let policy = patch.applied(to: Policy())
        let wanted = patch.members.map { "\($0.name) " + text($0.value(in: policy)) }
        return wanted.isEmpty ? "" : " (" + wanted.joined(separator: ", ") + ")"
    }

    /// The value of a member.
    package static func text(_ value: Any) -> String {
        switch value {
        case let length as Duration: Messages.length(length)
        case let nodes as [NodeID]:
            nodes.isEmpty ? "nobody" : nodes.map(\.text).joined(separator: " ")
        default: "\(value)"
        }
    }
}

/// A setting that differs between two policies.
package struct PolicyChange: ResultObject {
    package let name: String
    package let from: String
    package let to: String

    package static let form = ResultForm<PolicyChange>([
        .init("member", "the setting") { $0.name },
        .init("recorded", "its value in the recorded policy") { $0.from },
        .init("other", "its value in the tested policy") { $0.to },
    ])
}
