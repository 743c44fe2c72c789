package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 1.14: do the settings of this node fit the members?
///
/// A node fits unless one of its values is known, and falls short of what the policy or a member demands.
/// Only members whose agents are heard demand anything, because the word of a dead one may be outdated.
///
/// The question is asked before a change begins, and again before the node's server starts: a node with
/// old data tells its settings only after its disk is cleared.
package struct NewcomerFitness: RuleComponent {
    package let situation: Situation

    /// So many missing names are shown.
    private static let namesMax = 10

    package init(_ situation: Situation) { self.situation = situation }

    /// The refusal that names each harmful difference; nil if there is none, or if the node is a member already.
    package func refusal(of newcomer: NodeState, overriding overrides: [Request.Override] = [])
        -> Refusal?
    {
        guard !newcomer.settings.isEmpty, !overrides.contains(.settings), !newcomer.isAdmitted,
            !cluster.isMemberWithCurrentDisk(newcomer.identity)
        else { return nil }
        let node = newcomer.identity.node
        let ofMembers = nodes.filter {
            $0.key != node && $0.value.agent.isHeard && cluster.isMember($0.key)
        }.flatMap(\.value.settings)
        let differences = newcomer.settings.compactMap { own in
            difference(of: own, from: ofMembers.filter { $0.name == own.name }.map(\.relation))
        }
        return differences.isEmpty ? nil : .unfit(node, differences.joined(separator: "; "))
    }

    private func difference(of own: EngineSetting, from demands: [EngineSetting.Relation])
        -> String?
    {
        switch own.relation {
        case .limit(let value?, _):
            var needed: UInt64 = 0
            for case .limit(_, let least?) in demands { needed = max(needed, least) }
            return value < needed
                ? "its \(own.name) is \(value), and the members need at least \(needed)" : nil
        case .release(let value?, _):
            for case .release(_, let least?) in demands where Self.isOlder(value, than: least) {
                return "its \(own.name) is \(value), and the members need at least \(least)"
            }
            guard own.name == EngineSetting.releaseName,
                Self.isOlder(value, than: policy.releaseMin)
            else { return nil }
            return "its release is \(value), and the policy's release-min is \(policy.releaseMin)"
        case .names(let value?, _):
            var missing = SortedMap<String, Bool>()
            for case .names(_, let needed) in demands {
                for name in needed { missing[name] = true }
            }
            for name in value { missing[name] = nil }
            if missing.isEmpty { return nil }
            let shown = missing.keys.prefix(Self.namesMax).joined(separator: ", ")
            let more = missing.count > Self.namesMax ? " and others" : ""
            return "its \(own.name) lack \(shown)\(more), which the members use"
        case .limit, .release, .names: return nil
        }
    }

    private static func isOlder(_ release: String, than other: String) -> Bool {
        guard let number = ReleaseNumber(release), let least = ReleaseNumber(other) else {
            return false
        }
        return number < least
    }
}
