package import MusterAgent
package import MusterModel
internal import Synchronization

/// Observes one simulated node and carries out the commands of its agent there.
package struct SimulatedExecutor: Executor {
    private let machines: SimulatedMachines
    private let identity: @Sendable () -> NodeIdentity

    /// - Parameters:
    ///   - machines: the fleet that contains the node.
    ///   - identity: how the agent currently identifies the disk.
    package init(_ machines: SimulatedMachines, of identity: @escaping @Sendable () -> NodeIdentity)
    {
        self.machines = machines
        self.identity = identity
    }

    /// The observation of the node. The error says that its process does not answer.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        let identity = identity()
        guard let seen = machines.with({ $0.look(at: identity) }) else {
            throw .unavailable("the process of \(identity.node) does not answer")
        }
        return seen
    }

    /// Carries out a command. Returns when it has ended or the task is cancelled; the result is
    /// then unknown.
    package func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        if !Task.isCancelled {
            for await step in machines.begin(work) {
                switch step {
                case .copied(let copy): progress(copy)
                case .ended(let outcome): return outcome
                }
            }
        }
        return .unknown(detail: "the agent ended while it was carried out")
    }

    /// As `Executor` has it. The time of a fleet stands still while it compares the command with the
    /// group and begins the change.
    package func prepare(_ work: Work) async -> Preparation {
        .conditional { await carryOutHere(work) { _ in } }
    }
}

/// A fleet that several agents use at the same time. Its owner advances the time.
package final class SimulatedMachines: Sendable {
    private let state: Mutex<State>

    /// What an agent learns about its command.
    fileprivate enum Step: Sendable {
        case copied(CopyProgress)
        case ended(CommandOutcome)
    }

    private struct State: Sendable {
        var fleet: Fleet
        var waiting: [CommandID: (work: Work, agent: AsyncStream<Step>.Continuation)] = [:]

        mutating func tellEnds() {
            for (id, outcome) in fleet.takeEnded() {
                waiting.removeValue(forKey: id)?.agent.yield(.ended(outcome))
            }
        }
    }

    package init(_ fleet: Fleet) { state = Mutex(State(fleet: fleet)) }

    /// Changes or reads the fleet. May be called by any thread.
    package func with<Result: Sendable>(_ body: @Sendable (inout Fleet) -> Result) -> Result {
        state.withLock { body(&$0.fleet) }
    }

    /// Advances everything to that time and tells the waiting agents.
    package func advance(to moment: Timestamp) {
        state.withLock { state in
            state.fleet.advance(to: moment)
            for (work, agent) in state.waiting.values {
                let node = state.fleet.nodes[work.command.executor.node]
                guard let group = work.command.group, let copy = node?.copies[group],
                    copy.work.id == work.id
                else { continue }
                agent.yield(.copied(copy.progress))
            }
            state.tellEnds()
        }
    }

    fileprivate func begin(_ work: Work) -> AsyncStream<Step> {
        let (steps, agent) = AsyncStream.makeStream(of: Step.self)
        state.withLock { state in
            state.waiting[work.id] = (work, agent)
            state.fleet.carryOut(work)
            state.tellEnds()
        }
        return steps
    }
}
