package import MusterCore
package import MusterModel

extension Messages {
    /// What automation will do, and when: `n3 will be removed at … unless it returns`.
    package static func sentence(_ prospect: UpcomingChange) -> String {
        let node = prospect.node.text
        if let due = prospect.due {
            return "\(node) is silent and will be removed at \(moment(due)) unless it returns"
        }
        return switch prospect.rule {
        case .join: "\(node) joins immediately"
        case .placement: "replicas move as soon as this is safe"
        case .promotion: "\(node) is promoted as soon as this is safe"
        case .removal: "\(node) is removed as soon as this is safe"
        case .replacement: "\(node) is replaced as soon as this is safe"
        }
    }
}

extension Event {
    /// Whether automation may do more after this event than before.
    package var releasesAutomation: Bool {
        switch self {
        case .cluster(.policyConfigured), .cluster(.resumed), .node(.released): true
        default: false
        }
    }
}
