/// The kinds of automatic changes. Each has its own mode.
package enum Rule: String, CaseIterable, Hashable, Sendable {
    case join
    case promotion
    case removal
    case replacement
    case placement
}

extension Policy {
    /// The mode of a rule.
    package func mode(_ rule: Rule) -> Mode {
        switch rule {
        case .join: join
        case .promotion: promotion
        case .removal: removal
        case .replacement: replacement
        case .placement: placement
        }
    }
}
