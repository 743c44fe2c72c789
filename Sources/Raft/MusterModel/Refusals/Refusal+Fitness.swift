// Why the settings of a newcomer do not fit the members.

extension Refusal {
    /// So many missing names of a setting are shown.
    package static let missingNamesShownMax = 10

    /// Each setting has the newcomer's value and the demand that it misses. A list has only the missing names.
    package static let unfit = RefusalReason(
        .unfit, .init("1.14", "a node joins only if its settings fit those of the members"),
        override: .settings
    ) { (_, node: NodeID, settings: [EngineSetting], releaseMin: String) in
        let differences = settings.map { Refusal.difference(of: $0, releaseMin: releaseMin) }
        return "the settings of \(node) do not fit"
            + (differences.isEmpty ? "" : ": " + differences.joined(separator: "; "))
            + "; correct that on \(node)"
    }

    private static func difference(of setting: EngineSetting, releaseMin: String) -> String {
        let subject = "its \(setting.name)"
        switch setting.relation {
        case .limit(let value?, EngineSetting.unlimited?):
            return "\(subject) is \(value), and the members have no limit"
        case .limit(let value?, let least?):
            return "\(subject) is \(value), and the members need at least \(least)"
        case .release(let value?, let least?) where least == releaseMin:
            return "\(subject) is \(value), and the policy's release-min is \(least)"
        case .release(let value?, let least?):
            return "\(subject) is \(value), and the members need at least \(least)"
        case .names(_, let missing):
            let shown = missing.prefix(missingNamesShownMax).joined(separator: ", ")
            let more = missing.count > missingNamesShownMax ? " and others" : ""
            return "\(subject) lack \(shown)\(more), which the members use"
        case .limit, .release: return "\(subject) differs"
        }
    }
}
