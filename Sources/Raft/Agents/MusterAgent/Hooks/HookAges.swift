internal import MusterModel
internal import Synchronization

/// Since when the node's groups have their present members, for engines without a version of the
/// configuration. Their version is the read point, which differs in each observation.
final class HookAges: Sendable {
    private let groups = Mutex<[GroupID: ConfigurationAge<[Member]>]>([:])

    func note(_ seen: NodeObservation) {
        for report in seen.groups where Self.hasReadPoint(report.group, seen) {
            guard let view = report.view, view.confirmed, !view.pending else { continue }
            groups.withLock {
                $0[report.group, default: ConfigurationAge()]
                    .note(view.members.map(\.member), at: view.version)
            }
        }
    }

    /// Whether the group still has the members of this version; nil if its engine has real versions.
    func isInForce(
        _ version: ConfigurationVersion, _ group: GroupID, _ seen: NodeObservation
    ) -> Bool? {
        guard Self.hasReadPoint(group, seen) else { return nil }
        let members = seen.groups.first { $0.group == group }?.view?.members.map(\.member) ?? []
        return groups.withLock { $0[group] }?.isInForce(version, members) ?? false
    }

    private static func hasReadPoint(_ group: GroupID, _ seen: NodeObservation) -> Bool {
        seen.list.first { $0.group == group }?.capabilities.configurationVersion == .readPoint
    }
}
