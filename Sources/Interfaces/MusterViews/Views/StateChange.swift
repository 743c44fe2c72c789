internal import MusterList
package import MusterModel
internal import MusterState
internal import MusterWire

/// A difference between two states of a cluster, for `diff` and `watch`.
package struct StateChange: ResultObject {
    /// What differs.
    package enum Kind: String, CaseIterable, ResultConvertible {
        case cluster, policy, node, group
        case change = "saga"
        case proposal, tombstone
    }

    private let property: StateProperties.Key
    private let from: String
    private let to: String

    /// The differences, in the order of the new state. Deleted objects come last.
    ///
    /// - Parameter isBrief: whether only what `watch` reports is compared.
    package static func all(
        from before: ClusterState?, to after: ClusterState, isBrief: Bool
    ) -> [StateChange] {
        let old = before.map { StateProperties($0, isBrief: isBrief) }
        let new = StateProperties(after, isBrief: isBrief)
        let gone = old?.keys.filter { new.values[$0] == nil } ?? []
        return (new.keys + gone).compactMap { key in
            let (from, to) = (old?.values[key] ?? "", new.values[key] ?? "")
            return from == to ? nil : StateChange(property: key, from: from, to: to)
        }
    }

    // What people see instead of the words for programs.
    private static let kinds = ["saga": "change", "tombstone": "removed"]
    private static let properties = [
        "store": "disk", "boot": "process", "damped": "unstable",
        "configuration": "members as of term.entry",
    ]

    package static let form = ResultForm<StateChange>([
        .init("kind", "the kind of thing that changed", labels: kinds, width: 5) {
            $0.property.kind
        },
        .init("name", "the name of the changed thing", width: 6) { $0.property.name },
        .init(
            "aspect", "the property that changed", title: "property", labels: properties, width: 10
        ) {
            $0.property.property
        },
        .init("from", "the old value; empty: none", codes: Messages.refusalCodes, width: 10) {
            $0.from
        },
        .init("to", "the new value; empty: none", codes: Messages.refusalCodes) { $0.to },
    ])
}

/// The state of a cluster as a list of properties. Empty values are left out.
private struct StateProperties {
    struct Key: Hashable {
        let kind: StateChange.Kind
        let name: String
        let property: String
    }

    package private(set) var keys: [Key] = []
    package private(set) var values: [Key: String] = [:]

    init(_ state: ClusterState, isBrief: Bool) {
        let name = state.id.text
        add(.cluster, name, "mode", state.hasMemberList ? nil : state.mode.rawValue)
        add(.cluster, name, "freeze", state.freeze.map { _ in "frozen" })
        add(.cluster, name, "sight", state.blind.map { Messages.words($0.why) })
        add(.cluster, name, "pause", state.pause.map(Self.text))
        if !isBrief {
            add(.cluster, name, "engine", state.engine?.cluster)
            for member in state.policy.map(PolicyMembers.written) ?? []
            where PolicyMembers.counts(member.name, in: state.policy ?? Policy()) {
                add(.policy, member.name, "value", member.value)
            }
        }
        for node in state.nodes.keys {
            if let view = NodeView(state, node) { add(view, isBrief: isBrief) }
        }
        for (id, group) in state.groups { add(id.text, group, isBrief: isBrief) }
        if isBrief { return }
        for change in state.nodeChangeViews { add(change) }
        for proposal in state.proposals {
            let withheld = proposal.withheld.map { ", not done: \($0.sentenceWithCode)" } ?? ""
            add(
                .proposal, "\(proposal.id)", proposal.rule.rawValue,
                Messages.asked(proposal.action, inList: state.hasMemberList) + withheld)
        }
        for (store, tombstone) in state.tombstones {
            add(
                .tombstone, "\(store)", "store",
                "\(tombstone.node.text), \(tombstone.reason.rawValue), "
                    + (tombstone.stopped ? "stopped" : "not known to be stopped"))
        }
    }

    private mutating func add(
        _ kind: StateChange.Kind, _ name: String, _ property: String, _ value: String?
    ) {
        guard let value, !value.isEmpty else { return }
        let key = Key(kind: kind, name: name, property: property)
        if values.updateValue(value, forKey: key) == nil { keys.append(key) }
    }

    private mutating func add(_ view: NodeView, isBrief: Bool) {
        let (node, record, name) = (view.node, view.record, view.record.node.text)
        add(.node, name, "membership", record.membership.rawValue)
        add(.node, name, "status", record.liveness.rawValue)
        if let listed = node.listing.node {
            add(listed, isBrief: isBrief)
        } else if isBrief {
            add(.node, name, "start", record.start.description)
            add(.node, name, "groups", Messages.standing(record).joined(separator: " "))
        } else {
            add(.node, name, "start", record.start.description)
            add(.node, name, "role", record.role.rawValue)
            add(.node, name, "store", "\(record.store)")
            add(.node, name, "boot", "\(node.boot)")
            add(.node, name, "address", record.address)
            add(.node, name, "zone", record.zone)
            add(.node, name, "stop", node.stopAnnounced ? "announced" : nil)
            add(.node, name, "leave", node.leaving ? "asked for" : nil)
            for entry in record.groups {
                let group = entry.group.text
                add(.node, name, "in \(group)", entry.role?.rawValue)
                add(.node, name, "leads \(group)", entry.leader ? "yes" : nil)
                add(.node, name, "copy of \(group)", entry.sync.map(Messages.sync))
            }
            // The score as of its last increase, because it decreases every second.
            add(.node, name, "flap score", node.flaps.points == 0 ? nil : "\(node.flaps.points)")
            add(.node, name, "damped", node.flaps.isFlapping ? "yes" : nil)
        }
        if !isBrief { add(.node, name, "refused", record.refusal.map(\.sentenceWithCode)) }
        add(.node, name, "hold", node.hold.map(Self.text))
        add(.node, name, "conflict", node.conflict.map(\.sentenceWithCode))
        add(.node, name, "removal", record.removalDue.map(Messages.moment))
        add(.node, name, "held back", node.removal?.blocked.map(\.sentenceWithCode))
    }

    private mutating func add(_ node: ListedNode, isBrief: Bool) {
        let (name, profile) = (node.name.text, node.profile)
        add(.node, name, "start", profile.mark.start?.description)
        add(.node, name, "synced", node.isSynced ? "yes" : "no")
        add(.node, name, "address", profile.address)
        add(.node, name, "labels", profile.labels.texts.joined(separator: " "))
        add(.node, name, "ready", StandingWords(node: node).readiness)
        add(.node, name, "rival", StandingWords(node: node).rival)
        if isBrief { return }
        add(.node, name, "role", profile.role == .voter ? nil : profile.role.rawValue)
        add(.node, name, "store", profile.store?.description)
        add(.node, name, "process", profile.mark.process?.text)
        add(.node, name, "zone", profile.zone)
        add(.node, name, "leave", node.isLeaving ? "asked for" : nil)
        add(.node, name, "copies from", node.copy?.order.source.text)
        add(.node, name, "data", StandingWords(node: node).data)
        add(.node, name, "drain", node.drains.all.map(\.label).joined(separator: ", "))
    }

    private mutating func add(_ name: String, _ group: GroupState, isBrief: Bool) {
        func list(_ nodes: [NodeID]) -> String { nodes.map(\.text).joined(separator: " ") }
        add(.group, name, "leader", group.leader?.text)
        add(.group, name, "voters", list(group.voters))
        add(.group, name, "learners", list(group.learners))
        if isBrief { return }
        add(.group, name, "term", "\(group.term)")
        add(
            .group, name, "configuration",
            group.configuration.map { "\($0.version)" + ($0.pending ? ", pending" : "") })
        add(.group, name, "desired", "\(group.desired)")
        add(.group, name, "closed", group.closing.map { "until after \($0)" })
    }

    private mutating func add(_ change: ChangeView) {
        let name = change.node.text
        add(.change, name, "kind", "\(change.kind.rawValue) (\(change.reason.rawValue))")
        add(.change, name, "newcomer", change.newcomer?.node.text)
        add(.change, name, "stalled", change.isStalled ? "yes" : nil)
        for each in GroupStep.all(of: change) {
            add(
                .change, name, "step" + (each.group.map { " in \($0.text)" } ?? ""), text(each.step)
            )
        }
    }

    private static func text(_ claim: Claim) -> String {
        "until \(Messages.moment(claim.until)), asked by \(claim.principal.text)"
    }

    private func text(_ step: Step) -> String {
        var text = "\(step.name.rawValue), attempt \(step.attempt)"
        if let outstanding = step.outstanding {
            text += ", \(outstanding.command.action.name) \(outstanding.id)"
        }
        if let blocked = step.blocked { text += ", waits: \(blocked.sentenceWithCode)" }
        return text
    }
}
