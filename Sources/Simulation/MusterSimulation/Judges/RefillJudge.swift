internal import MusterModel

/// Does a removal wait while the engine fills a copy of one of the `SimulatedStreams`?
///
/// Muster must know of a copy once its node has been able to report it for a while. So a fault excuses
/// a removal only if it has just interrupted the reports of that node, or of the one that leaves.
struct RefillJudge {
    /// How long a report about a copy may take to reach a manager's command.
    private static let reportDelay = Duration.seconds(6)

    let world: World

    /// One judgement for each stream that loses a current copy.
    func judgements(of command: Command) -> [Judgement] {
        let node = command.node
        return world.streams.losingCopy(by: command).map { stream in
            let judgement = judgement(of: stream, without: node, deed: "leaves")
            if judgement.breach == nil { return judgement }
            if world.isRisked(stream, by: command) { return .excused(.riskAccepted) }
            // A dead node leaves its groups at once.
            return hasKeptReporting(node) ? judgement : .excused(.reportsInterrupted)
        }
    }

    /// One judgement for each stream.
    func judgements(ofFinishedRemoval node: NodeID) -> [Judgement] {
        world.streams.all.map { judgement(of: $0, without: node, deed: "is removed") }
    }

    private func judgement(
        of stream: SimulatedStreams.Stream, without node: NodeID, deed: String
    ) -> Judgement {
        let filling = stream.copies.filter { target, copy in
            target != node && copy.lag > .zero && world.hosts[target] == copy.store
                && world.state.changes[target]?.kind.removesMember != true
        }
        if filling.isEmpty || stream.nodesWithCurrentCopy.count >= stream.wanted { return .kept }
        let targets = filling.filter { world.now - $0.value.since > Self.reportDelay }.map(\.key)
        if targets.isEmpty { return .excused(.recentCopy) }
        guard let target = targets.first(where: hasKeptReporting) else {
            return .excused(.reportsInterrupted)
        }
        let text = "\(node) \(deed) while \(target) is filling \(stream.name)"
        return .broken(Breach(.copiesAreMadeUp, text))
    }

    private func hasKeptReporting(_ node: NodeID) -> Bool {
        let interrupted = world.outages.lastUnableToReport[node] ?? World.dawn
        return world.options.hasOnlyRecentReports || world.now - interrupted > Self.reportDelay
    }
}

extension ScheduleOptions {
    /// Whether nothing stops a server or an agent, and nothing hides a report.
    fileprivate var hasOnlyRecentReports: Bool {
        faults.isEmpty && planned.isEmpty && stoppingOperators == 0 && liars == nil
    }
}
