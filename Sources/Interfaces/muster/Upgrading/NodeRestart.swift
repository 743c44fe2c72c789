import MusterCommandLine
import MusterModel
import MusterRequests
import MusterRuntime
import MusterViews

/// The upgrade of one node: gets a permit, runs the program, and says when that has finished.
///
/// Each run of an upgrade has its own permit. It releases that of an earlier run only if the journal says
/// that this run has ended. Silence would not prove that: a run may be suspended or cut off from the log,
/// while its program goes on.
final class NodeRestart {
    private let node: NodeID
    private let journal: UpgradeJournal
    private let limits: Limits
    private let tether: Tether?
    /// Whether the server was not running when the permit was granted.
    private var wasDown = false

    /// How long the steps may take.
    struct Limits {
        /// For the program, and again for the node's return.
        let step: Duration
        let settling: Duration
        let needsBoot: Bool
        let needsRestart: Bool

        var permit: Duration {
            min(step * 2 + settling + NodeRestart.endLimit * 2, Claim.lengthMax)
        }
    }

    /// How long the end of a run that was just killed may take to be recorded.
    private static let endLimit = Duration.seconds(15)
    /// How long after the program a restart may begin. `shutdown -r` waits for a minute.
    private static let restartLimit = Duration.seconds(120)

    private typealias Obstacle = ClusterUpgrade.Obstacle

    init(node: NodeID, journal: UpgradeJournal, limits: Limits) {
        self.node = node
        self.journal = journal
        self.limits = limits
        tether = Tether(journal.call)
    }

    /// - Throws: the reason why the node is not upgraded. Its permit then stays, because nobody knows
    ///   what the program has ordered.
    func run(_ program: UpgradeProgram) async throws {
        defer { tether?.release() }
        let permit = try await getPermit()
        do {
            try await takeOver(with: permit)
            let state = try await journal.state()
            if journal.isDone(node, state) { return try await release(permit) }
            if limits.needsBoot, state.nodes[node]?.permits?[permit]?.machineStart == nil {
                throw Obstacle(Refusal.bootUnknown(node).sentence)
            }
        } catch {
            // The permit expires if this fails, too.
            try? await release(permit)
            throw error
        }
        do {
            try await restart(by: program, with: permit)
        } catch {
            // If this fails too, the next run tells how to release the permit.
            try? await journal.recordEnd(of: permit, on: node)
            throw error
        }
        say("is upgraded")
    }

    private func restart(by program: UpgradeProgram, with permit: RequestID) async throws {
        let state = try await journal.state()
        _ = try standing(permit, state)
        say("\(program.path) works on the node")
        try await program.run(node, state, journal.call, limit: limits.step, tether: tether) {
            // The permit also stands while the log cannot be read.
            if let state = try? await journal.state() { _ = try standing(permit, state) }
        }
        if limits.needsRestart { try await waitForStop(permit) }
        try await finish(permit)
    }

    // MARK: The permit

    private func getPermit() async throws -> RequestID {
        let request = journal.requestForPermit(of: node, lasting: limits.permit)
        tether?.note(request.id, of: node)
        let run = RequestRun(call: journal.call, request: request, limit: request.validFor)
        let outcome = try await PatientPermitRequest(
            run: run, patience: min(limits.step, .seconds(60))
        )
        .outcome()
        if outcome.exitCode != .ok { throw Obstacle(outcome.sentence) }
        tether?.note(outcome.request.id, of: node)
        say("is held")
        wasDown = outcome.grant?.run == nil
        if let harms = outcome.grant?.harms, !harms.isEmpty { say(harms.sentence) }
        return outcome.request.id
    }

    /// Releases the permits of earlier runs that have ended.
    ///
    /// - Throws: an `Obstacle` if one of these runs may still work.
    private func takeOver(with permit: RequestID) async throws {
        let end = ContinuousClock.now + Self.endLimit
        while true {
            let state = try await journal.state()
            let earlier = journal.permits(of: node, state).prefix { $0.id != permit }
            guard let open = earlier.first(where: { !journal.hasEnded($0, state) }) else {
                for other in earlier {
                    say("an earlier run has ended here, so its permit \(other.id.text) is released")
                    try await release(other.id)
                }
                return
            }
            if .now >= end {
                let machine = open.sender.map { " on \($0.machine)" } ?? ""
                throw Obstacle(
                    "a run of this upgrade by \(open.claim.principal.text)\(machine) may still work "
                        + "on it. If you have made sure that this run and its program have ended, run "
                        + "`\(PermitWords(of: node).release(open, of: state.id))`")
            }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    /// - Throws: an `Obstacle` if the permit of this run has ended.
    private func standing(_ id: RequestID, _ state: ClusterState) throws -> Permit {
        guard let own = state.nodes[node]?.permits?[id] else {
            throw Obstacle("its permit has expired or was released before the node was back")
        }
        return own
    }

    private func release(_ permit: RequestID) async throws {
        try await journal.ask(.release(node: node), about: permit)
    }

    // MARK: After the program

    /// Waits until the server is seen to stop, or is away: a program that restarts nothing upgrades
    /// nothing.
    private func waitForStop(_ id: RequestID) async throws {
        let patience = min(limits.step, Self.restartLimit)
        let end = ContinuousClock.now + patience
        while true {
            let state = try await journal.state()
            let permit = try standing(id, state)
            let known = state.nodes[node]
            let isAway = known?.agent != .works
            // A server that was down at the grant has no stop, and only has to start.
            if permit.lastStop != nil || isAway || wasDown || limits.needsBoot { return }
            if .now >= end {
                throw Obstacle(
                    "has not restarted within \(Messages.length(patience)); for work without a restart, add --no-restart"
                )
            }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    /// Says that the work is finished, and waits until the manager has ended the permit.
    private func finish(_ id: RequestID) async throws {
        let action = Request.Action.finish(
            node: node, settling: limits.settling, needsBoot: limits.needsBoot)
        var request = journal.request(action, about: id)
        request.id = journal.doneRequest(node, try await journal.state())
        _ = try await RequestRun(call: journal.call, request: request, limit: nil).outcome()
        say("is catching up, and then has to stay healthy for \(Messages.length(limits.settling))")
        let patience = limits.step + limits.settling
        let end = ContinuousClock.now + patience
        while true {
            let state = try await journal.state()
            switch journal.outcome(of: request.id, state) {
            case .completed: return
            case .rejected(let refusal), .failed(let refusal): throw Obstacle(refusal.sentence)
            case .accepted, nil: break
            }
            let permit = try standing(id, state)
            if .now >= end {
                throw Obstacle(
                    "is not back within \(Messages.length(patience)); "
                        + PermitWords(of: node).standing(permit))
            }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    private func say(_ text: String) { journal.call.output.note("\(node.text): \(text)") }
}
