internal import MusterFindings
package import MusterModel
internal import MusterState
internal import MusterWire

/// The first line of a node's story: its state, and the cause. It gives no advice.
package struct NodeSummary {
    private let name: NodeID
    private let state: ClusterState
    private let view: NodeView
    /// The worst problem whose cause lies on the node.
    private let finding: FindingView?
    /// The groups that lack the node for their majority.
    private let lostGroups: [GroupID]

    /// Nil if the cluster does not know the node.
    package init?(of name: NodeID, in state: ClusterState, findings: [FindingView]) {
        guard let view = NodeView(state, name) else { return nil }
        self.name = name
        self.state = state
        self.view = view
        finding = findings.first { $0.severity != .notice && $0.nodes.contains(name) }
        let losses = findings.flatMap(\.symptoms).filter {
            $0.severity == .loss && $0.nodes.contains(name)
        }
        lostGroups = Set(losses.flatMap(\.groups)).sorted()
    }

    package var sentence: String {
        // The recorded liveness is that of the agent. It misleads if the server's condition differs.
        guard let finding,
            view.record.liveness == .up
                || finding.symptoms.contains(where: { $0.code == .agentSilent })
        else {
            return recordedState
        }
        let work = finding.cause.code == .changeStuck ? nil : change
        let ownReport = state.nodes[name] == nil ? nil : finding.cause.reportedProblem
        let cause = ownReport.map { "its agent reports: \($0.text)" }
        let parts: [String?] = [
            "\(name) is \(roles)", cause ?? finding.headline, work, hold, drain,
        ]
        return parts.compactMap { $0 }.joined(separator: "; ")
    }

    private var recordedState: String {
        let problems = view.record.problems.present.filter(\.code.isTrouble).prefix(1).map {
            "its agent \(view.record.liveness == .up ? "reports" : "last reported"): \($0.text)"
        }
        let prospect = outlook.map(DownMemberWords.words) ?? ""
        let work = change ?? (prospect.isEmpty ? outage ?? removal : nil)
        let causes = [work, refusal, hold, drain].compactMap { $0 }
        return (["\(name) is \(roles), and \(liveness)\(prospect)"] + causes + problems).joined(
            separator: "; ")
    }

    /// What the finding says that Muster will do with the node; nil unless it is down and waits for that.
    private var outlook: NodeCondition.Outlook? {
        guard change == nil, view.removal?.blocked == nil,
            case .node(name, .down(_, let outlook, _, _))? = finding?.cause.condition
        else { return nil }
        return outlook
    }

    /// A lost majority matters more than a removal, which cannot happen without it.
    private var outage: String? {
        lostGroups.isEmpty ? nil : "there is no majority in \(Messages.names(lostGroups))"
    }

    private var roles: String {
        let roles = [MemberRole.voter, .learner].compactMap { role -> String? in
            let groups = view.record.groups.filter { $0.role == role }.map(\.group)
            return groups.isEmpty ? nil : "a \(role.rawValue) of \(Messages.names(groups))"
        }
        if !roles.isEmpty { return roles.joined(separator: " and ") }
        return state.isMember(name) ? "a member without replicas" : "not a member"
    }

    private var liveness: String {
        let since = Messages.moment(view.record.livenessSince)
        let cause =
            state.nodes[name]?.stopAnnounced == true
            ? "its agent was stopped" : "its agent is silent"
        return switch view.record.liveness {
        case .unknown: "its agent was never heard"
        case .up: "its agent is recorded as up since \(since)"
        case .suspect: "has been suspected to be down since \(since)"
        case .down: "has counted as down since \(since), because \(cause)"
        }
    }

    private var change: String? {
        let change = state.changes[name] ?? state.changes.values.first { $0.newcomer?.node == name }
        guard let change else { return nil }
        if case .stalled(let refusal, let retry) = change.phase {
            return
                "\(Messages.name(change)) has failed, and is tried again at \(Messages.moment(retry)): \(refusal.sentence)"
        }
        return "\(Messages.name(change)) is in progress, because \(Messages.reason(change))"
    }

    private var removal: String? {
        if let blocked = view.removal?.blocked {
            // `hold` says the same.
            if blocked.code == .held, blocked.nodes == [name], hold != nil { return nil }
            let holds = Messages.holds(behind: blocked, state).map { "; " + $0 } ?? ""
            return "its removal is blocked: \(blocked.sentence)" + holds
        }
        if view.removal?.phase == .observed { return "the policy does not let Muster remove it" }
        if view.removal?.phase == .proposed { return "its removal waits for an approval" }
        if state.nodes[name]?.staysByRequest == true { return "somebody has cancelled its removal" }
        return view.record.removalDue.map { "its removal is due at \(Messages.moment($0))" }
    }

    private var refusal: String? {
        // The finding about a missing last copy says what has to happen before a replacement.
        guard change == nil, state.nodes[name]?.missesLastCopies != true,
            view.record.refusal != view.removal?.blocked
        else { return nil }
        return view.record.refusal?.sentence
    }

    private var hold: String? {
        guard let known = state.nodes[name], let hold = known.hold else { return nil }
        let deed = hold == known.ordinaryHold ? "holds it" : "has a permit to stop it"
        return "\(hold.owner) \(deed) until \(Messages.moment(hold.until))"
    }

    private var drain: String? {
        state.nodes[name]?.drained.map { "it has been drained since \(Messages.moment($0))" }
    }
}
