package import MusterCommandLine
internal import MusterCore
package import MusterModel
internal import MusterRuntime
package import MusterState

extension ChangeView {
    /// The progress, as lines that are updated while a command waits for it.
    package func lines(now: Timestamp) -> [LiveLines.Line] {
        let width = steps.keys.map { TerminalCells.width(of: $0.text) }.max() ?? 0
        return [head(now)]
            + GroupStep.all(of: self).map { each in
                let group = each.group.map { EscapedText($0.text).text }
                return line(group.map { TerminalCells.pad($0, to: width) + "  " }, each.step, now)
            }
    }

    private func head(_ now: Timestamp) -> LiveLines.Line {
        let newcomer = record.newcomer.map { " with \($0.node.text)" } ?? ""
        let start: EscapedText = "\(record.kind.rawValue) \(record.node.text)\(newcomer)"
        let done = steps.values.count { $0.name == .done }
        let count: EscapedText = steps.isEmpty ? "" : ", \(done) of \(steps.count) groups done"
        let end = count + ", \(Messages.length(max(.zero, now - record.began)))"
        switch record.phase {
        case .active: return .init(start + end, .strong)
        case .old(let old): return .init(start + ": \(old.progressText)" + end, .warning)
        case .stalled(let refusal, _):
            return .init(start + ": stalled, \(Messages.sentence(refusal))", .bad)
        }
    }

    private func line(_ group: String?, _ step: Step, _ now: Timestamp) -> LiveLines.Line {
        let (text, tone) = Self.describe(step)
        let time = Messages.length(max(.zero, now - step.since))
        return .init(
            EscapedText(trusted: "  " + (group ?? "")) + "\(text)"
                + (step.name == .done ? "" : ", \(time)"), tone)
    }

    /// A live line is cut off at the terminal's width, so the progress of a learner comes first.
    private static func brief(_ refusal: Refusal) -> String {
        guard let (node, match, commit, _, _) = Refusal.notCaughtUp.values(of: refusal) else {
            return Messages.sentence(refusal)
        }
        return match < commit
            ? "\(node) has entry \(match) of \(commit)" : "\(node) has to keep up for longer"
    }

    private static func describe(_ step: Step) -> (text: String, tone: Tone) {
        if step.name == .done { return ("done", .good) }
        let name = Messages.progress(step.name)
        let attempt = step.attempt > 1 ? ", attempt \(step.attempt)" : ""
        switch step.phase {
        case .ready:
            guard let blocked = step.blocked else { return (name + attempt, .plain) }
            return ("\(name): waits, \(brief(blocked))", .warning)
        case .issued(let outstanding):
            let executor = outstanding.command.executor.node.text
            let reported =
                outstanding.succeeded == nil
                ? "" : ", which reports success; waiting for an observation"
            return ("\(name): sent to \(executor)\(reported)\(attempt)", .plain)
        case .inDoubt:
            return ("\(name): outcome unknown, waiting for an observation", .warning)
        case .failed(let refusal): return ("\(name): failed, \(Messages.sentence(refusal))", .bad)
        }
    }
}

extension ClusterState {
    /// The change that a request waits for; nil if there is none.
    ///
    /// - Parameter node: the node of the request. Another request may have started its change.
    package func change(for request: RequestID, of node: NodeID?) -> ChangeView? {
        allChangeViews.first { $0.requests.contains(request) }
            ?? node.flatMap { change(of: $0) }
    }

    /// The first moves that take a replica from the node, those that have begun before the others.
    package func moves(from node: NodeID) -> [ChangeView] {
        let own = movesByGroup.filter { $0.move.oldNode == node }.map(\.group)
        let order = own.filter { !seats.isCopyWaiting(in: $0) } + own.filter(seats.isCopyWaiting)
        return order.prefix(10).compactMap { progress(of: .move($0)) }
    }

    /// The progress of a drain, as lines that are updated while a command waits for it.
    package func drainLines(of node: NodeID, now: Timestamp) -> [LiveLines.Line] {
        let left = counted(groups(of: node).count, "replica")
        let time = Messages.length(max(.zero, now - (nodes[node]?.drained ?? now)))
        return [.init("drain \(node.text), \(left) left, \(time)", .strong)]
            + moves(from: node).flatMap { $0.lines(now: now).dropFirst() }
    }

    /// The change of a node in progress: its own, or the one in which it replaces another node.
    package func change(of node: NodeID) -> ChangeView? {
        progress(of: nodeWithChange(involving: node).map { .change($0) })
    }
}
