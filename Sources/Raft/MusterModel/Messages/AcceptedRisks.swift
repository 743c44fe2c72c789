/// The harms that a request accepts (rule 4.10).
///
/// Scripts pass `--risk-protected` out of habit, so it never covers the majority of a replicated
/// group. A request has to name such a group, or its kind.
package struct AcceptedRisks: Hashable, Sendable {
    /// Whether it has the override `protected`.
    package var overridesProtection: Bool
    /// The names of groups, or of kinds of groups, that may lose anything.
    package var groups: [String]

    package init(overridesProtection: Bool = false, groups: [String] = []) {
        self.overridesProtection = overridesProtection
        self.groups = groups
    }

    /// Whether it accepts nothing.
    package var isEmpty: Bool { !overridesProtection && groups.isEmpty }

    /// What either of them accepts.
    package func joined(with other: AcceptedRisks) -> AcceptedRisks {
        AcceptedRisks(
            overridesProtection: overridesProtection || other.overridesProtection,
            groups: groups + other.groups.filter { !groups.contains($0) })
    }

    /// Whether the harm does not stand in the way.
    package func covers(_ harm: Harm) -> Bool {
        let isNamed =
            groups.contains(harm.kind) && !harm.kind.isEmpty
            || groups.contains("*")
            || harm.count == harm.names.count && harm.names.allSatisfy(groups.contains)
        return switch harm.effect {
        case .pause: true
        case .loss, .shortage: overridesProtection || isNamed
        case .majority: isNamed
        }
    }
}

extension Request {
    /// The harms that it accepts.
    package var risks: AcceptedRisks {
        AcceptedRisks(overridesProtection: overrides.contains(.protected), groups: riskedGroups)
    }
}

extension Change {
    /// The harms that its requests have accepted.
    package var risks: AcceptedRisks {
        AcceptedRisks(overridesProtection: overrides.contains(.protected), groups: riskedGroups)
    }

    /// Lets the overrides and the risks of another request count from now on.
    package mutating func accept(_ more: [Request.Override], risking groups: [String]) {
        overrides += more.filter { !overrides.contains($0) }
        riskedGroups += groups.filter { !riskedGroups.contains($0) }
    }
}
