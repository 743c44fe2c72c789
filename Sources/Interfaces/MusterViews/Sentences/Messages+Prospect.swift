package import MusterCore
package import MusterModel

extension Messages {
    /// What automation will do, and when: `n3 is silent; unless it returns, Muster tries to remove it …`.
    package static func sentence(_ prospect: UpcomingChange) -> String {
        let node = prospect.node.text
        if let due = prospect.due {
            return
                "\(node) is silent; unless it returns, Muster tries to remove it from \(moment(due)) on"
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
        case .cluster(.policyConfigured), .cluster(.resumed), .cluster(.pauseEnded),
            .node(.released), .node(.holdEnded):
            true
        default: false
        }
    }
}
