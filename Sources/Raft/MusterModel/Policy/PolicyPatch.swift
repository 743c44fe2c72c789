/// The members of a policy that a `configure` request wants changed; nil leaves a member as it is.
///
/// It has every member of `Policy`, under the same name.
@dynamicMemberLookup
package struct PolicyPatch: Hashable, Sendable {
    /// The wanted values. Members that are not to change have their initial values, so that equal
    /// patches are equal.
    private var wanted = Policy()
    /// A bit for each member that is to change, by its place in `Policy.members`.
    private var changes: UInt64 = 0

    package init() {}

    /// The patch of `--membership events`.
    package static var choosingMemberList: PolicyPatch {
        var patch = PolicyPatch()
        patch.membership = .events
        return patch
    }

    package subscript<Value>(dynamicMember member: WritableKeyPath<Policy, Value>) -> Value? {
        get { changes & Self.bit(of: member) == 0 ? nil : wanted[keyPath: member] }
        set {
            let bit = Self.bit(of: member)
            if newValue == nil && changes & bit == 0 { return }
            changes = newValue == nil ? changes & ~bit : changes | bit
            wanted[keyPath: member] = newValue ?? Policy()[keyPath: member]
        }
    }

    /// Where each member lies in a policy. Key paths take long to compare.
    private static let offsets = Policy.members.map { MemoryLayout.offset(of: $0.path) }

    private static func bit(of member: PartialKeyPath<Policy>) -> UInt64 {
        guard let place = offsets.firstIndex(of: MemoryLayout.offset(of: member)) else {
            preconditionFailure("\(member) is not in Policy.members")
        }
        return 1 << UInt64(place)
    }

    /// The members that are to change, in the order in which a policy has them.
    package var members: [PolicyMember] {
        Policy.members.enumerated().filter { changes >> UInt64($0.offset) & 1 == 1 }
            .map(\.element)
    }

    /// The policy with this patch applied. Another source of the membership brings its own defaults.
    package func applied(to policy: Policy) -> Policy {
        var result = policy
        if let source = self.membership, source != policy.membership {
            let hasList = !(self.listed ?? policy.listed).isEmpty
            result.joinPolicy = source == .events && !hasList ? .open : .listed
            (result.liveness, result.sync) = (.events, .copy)
        }
        for member in members { member.copy(from: wanted, to: &result) }
        return result
    }
}
