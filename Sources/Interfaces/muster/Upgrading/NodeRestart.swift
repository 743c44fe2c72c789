import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterViews

/// The upgrade of one node: gets a permit, runs the program, and says when that has finished.
///
/// Each run of an upgrade has its own permit. A run that finds an older permit of the same upgrade cannot
/// know whether its run is dead. So a living run extends its permit whenever it sees a newer one. The
/// newer run gives way if that happens, and otherwise releases the older permit and continues.
final class NodeRestart {
    private let node: NodeID
    private let journal: UpgradeJournal
    private let limits: Limits
    /// The permits of later runs that have got a sign of life.
    private var answered: Set<RequestID> = []
    /// Whether the server was not running when the permit was granted.
    private var wasDown = false

    /// How long the steps may take.
    struct Limits {
        /// For the program, and again for the node's return.
        let step: Duration
        let settling: Duration
        let needsBoot: Bool

        /// It leaves room to extend the permit.
        var permit: Duration {
            min(step * 2 + settling + NodeRestart.signLimit * 2, Interval.lengthMax - .seconds(600))
        }
    }

    /// How long a living run may take for its sign of life.
    private static let signLimit = Duration.seconds(15)
    /// How long after the program a restart may begin. `shutdown -r` waits for a minute.
    private static let restartLimit = Duration.seconds(120)

    private typealias Obstacle = ClusterUpgrade.Obstacle

    init(node: NodeID, journal: UpgradeJournal, limits: Limits) {
        self.node = node
        self.journal = journal
        self.limits = limits
    }

    /// - Throws: the reason why the node is not upgraded. Its permit then stays, because nobody knows
    ///   what the program has ordered.
    func run(_ program: UpgradeProgram) async throws {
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
        say("\(program.path) restarts the node")
        try await program.run(node, try await journal.state(), journal.call, limit: limits.step) {
            // The permit also stands while the log cannot be read.
            if let state = try? await journal.state() { _ = try await keep(permit, state) }
        }
        try await waitForStop(permit)
        try await finish(permit)
        say("is upgraded")
    }

    // MARK: The permit

    private func getPermit() async throws -> RequestID {
        let known = try await journal.state().nodes[node]
        if known?.ordinaryHold?.reason == journal.reason, known?.permits == nil {
            // An earlier version of this command has held the node.
            try await journal.ask(.release(node: node))
        }
        let request = journal.request(.holdUntilFinished(node: node, lasting: limits.permit))
        let run = RequestRun(call: journal.call, request: request, limit: request.validFor)
        let outcome = try await StopGate(run: run, patience: min(limits.step, .seconds(60)))
            .outcome()
        if outcome.exitCode != .ok { throw Obstacle(outcome.sentence) }
        say("is held")
        wasDown = outcome.grant?.run == nil
        if let harms = outcome.grant?.harms, !harms.isEmpty { say(harms.sentence) }
        return outcome.request.id
    }

    /// Releases the permits of earlier runs that give no sign of life.
    ///
    /// - Throws: an `Obstacle` if one of these runs is alive.
    private func takeOver(with permit: RequestID) async throws {
        func older(_ state: ClusterState) -> [Permit] {
            Array(journal.permits(of: node, state).prefix { $0.id != permit })
        }
        var earlier = older(try await journal.state())
        if earlier.isEmpty { return }
        say("another run of this upgrade has a permit; waiting for a sign of its life")
        let end = ContinuousClock.now + Self.signLimit
        while !earlier.isEmpty, .now < end {
            let state = try await journal.state()
            _ = try await keep(permit, state)
            if journal.outcome(of: Self.signOfLife(to: permit), state) != nil {
                throw Obstacle("another run of this upgrade works on it; let that one go on")
            }
            earlier = older(state)
            try await Task.sleep(for: .milliseconds(500))
        }
        for other in earlier {
            say("that run has ended, so its permit \(other.id.text) is released")
            try await release(other.id)
        }
    }

    /// The id of the request by which an earlier run answers the permit of a later one.
    private static func signOfLife(to permit: RequestID) -> RequestID {
        RequestID(unchecked: "alive-" + permit.text)
    }

    /// Returns the permit of this run, and tells later runs that this one is alive.
    ///
    /// - Throws: an `Obstacle` if the permit has ended.
    private func keep(_ id: RequestID, _ state: ClusterState) async throws -> Permit {
        let permits = journal.permits(of: node, state).drop { $0.id != id }
        guard let own = permits.first else {
            throw Obstacle("its permit has expired or was released before the node was back")
        }
        for later in permits.dropFirst() where !answered.contains(later.id) {
            var sign = journal.request(.extend(node: node, by: .seconds(1)), about: id)
            sign.id = Self.signOfLife(to: later.id)
            // It is sent again at the next look.
            let sent = try? await RequestRun(call: journal.call, request: sign, limit: nil)
                .outcome()
            if sent != nil { answered.insert(later.id) }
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
            let permit = try await keep(id, state)
            let known = state.nodes[node]
            let isAway = known?.liveness != .up || known?.stopAnnounced == true
            // A server that was down at the grant has no stop, and only has to start.
            if permit.lastStop != nil || isAway || wasDown || limits.needsBoot { return }
            if .now >= end {
                throw Obstacle("has not restarted within \(Messages.length(patience))")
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
            let permit = try await keep(id, state)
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
