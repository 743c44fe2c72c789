package import MusterCore
package import MusterModel
internal import MusterState
internal import MusterWire

extension Messages {
    /// The condition of a node in one sentence, with the requests that help.
    ///
    /// - Parameters:
    ///   - advice: all advice about the cluster.
    ///   - cluster: the cluster that commands have to name; nil: none.
    package static func headline(
        of name: NodeID, _ state: ClusterState, _ advice: [ProblemAdvice], in cluster: ClusterID?
    ) -> String {
        guard let view = NodeView(state, name) else {
            return "cluster \(state.id.text) does not know \(name.text)"
        }
        let record = view.record
        let groups = standing(record)
        var text =
            "\(name.text) is \(record.membership.rawValue) and "
            + (record.liveness == .unknown
                ? "has never sent a heartbeat"
                : "\(record.liveness.rawValue) since \(moment(record.livenessSince))")
        if !groups.isEmpty { text += ", in " + groups.joined(separator: " ") }
        if let blocked = view.removal?.blocked {
            let help = advice.filter { $0.subject == .removal(name) }.map(\.advice)
            text +=
                "; its removal is blocked: \(Wording(blocked, state, help, in: cluster).sentence)"
        } else if view.removal?.phase == .observed {
            text += "; it stays a member, because the policy does not let automation remove it"
        } else if let due = record.removalDue {
            text += "; its removal is due at \(moment(due))"
        }
        if let refusal = record.refusal, refusal != view.removal?.blocked {
            text += "; it cannot take part: \(explained(refusal, state))"
            let help = advice.filter { $0.subject == .node(name) && $0.refusal == refusal }
            text += self.help(help.map(\.advice), in: cluster)
        }
        let problems = record.problems.present.map(\.sentence)
        return text
            + (problems.isEmpty
                ? "" : "; its agent reports: " + problems.joined(separator: "; "))
    }
}

extension Messages {
    static func words(_ inventory: Inventory, of node: NodeID) -> String {
        let groups = inventory.protected
        let member = inventory.ids.last.map { " is the member \($0.id) of its engine" }
        if let member, groups.isEmpty, !inventory.isListed { return node.text + member }
        return "\(node.text)\(member.map { $0 + ", and" } ?? "") reports "
            + (groups.isEmpty ? "no protected group" : "the protected groups " + groups.named)
    }

    static func words(_ settings: [EngineSetting], of node: NodeID) -> String {
        let values = settings.compactMap { setting -> String? in
            let value: String? =
                switch setting.relation {
                case .limit(let value, _): value.map { "\($0)" }
                case .release(let value, _): value
                case .names(let value, _):
                    value.map { $0.isEmpty ? "none" : $0.joined(separator: " ") }
                }
            return value.map { "\(setting.name) \($0)" }
        }
        return values.isEmpty
            ? "the settings of \(node.text) are not known"
            : "\(node.text) reports its settings: \(values.joined(separator: "; "))"
    }
}
