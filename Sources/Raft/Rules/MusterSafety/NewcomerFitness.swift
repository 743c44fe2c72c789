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
        return differences.isEmpty ? nil : .unfit(node, differences, policy.releaseMin)
    }

    /// The setting with the demand that it misses; nil if it fits.
    private func difference(of own: EngineSetting, from demands: [EngineSetting.Relation])
        -> EngineSetting?
    {
        switch own.relation {
        case .limit(let value?, _):
            // The data grows until it meets the smallest limit, so a newcomer must not lower that one.
            var limits: [UInt64] = []
            for case .limit(let limit?, _) in demands { limits.append(limit) }
            var needed = limits.min() ?? 0
            for case .limit(_, let least?) in demands { needed = max(needed, least) }
            if value >= needed { return nil }
            return EngineSetting(own.name, .limit(value: value, atLeast: needed))
        case .release(let value?, _):
            var needed: [String] = []
            for case .release(_, let least?) in demands { needed.append(least) }
            if own.name == EngineSetting.releaseName { needed.append(policy.releaseMin) }
            return needed.first { Self.isOlder(value, than: $0) }.map {
                EngineSetting(own.name, .release(value: value, atLeast: $0))
            }
        case .names(let value?, _):
            var missing = SortedMap<String, Bool>()
            for case .names(_, let needed) in demands {
                for name in needed { missing[name] = true }
            }
            for name in value { missing[name] = nil }
            if missing.isEmpty { return nil }
            // One further name tells that there are others.
            let names = Array(missing.keys.prefix(Refusal.missingNamesShownMax + 1))
            return EngineSetting(own.name, .names(value: nil, contains: names))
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
