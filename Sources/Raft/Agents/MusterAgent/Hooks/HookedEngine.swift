package import MusterModel

/// A built-in engine whose agent also has hooks. A server goes only if both the engine's own check
/// and the program `checkStop` agree. Everything else is left to the engine.
package struct HookedEngine: Executor {
    private let engine: any Executor
    private let hooks: HookExecutor

    package init(_ engine: any Executor, hooks: HookExecutor) {
        self.engine = engine
        self.hooks = hooks
    }

    /// As `Executor` has it.
    package func check(_ outage: PlannedOutage) async -> EngineCheck {
        let own = await engine.check(outage)
        if own.result == .refused { return own }
        let added = await hooks.check(outage, observedBy: engine)
        switch (own.result, added.result) {
        case (.answered, .answered): return .answered(own.harms + added.harms)
        case (_, .answered), (_, .refused): return added
        case (_, .unavailable): return own == .notOffered ? added : own
        }
    }

    /// As `Executor` has it.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        try await engine.observe()
    }

    /// As `Executor` has it.
    package func annotate() async { await engine.annotate() }

    /// As `Executor` has it.
    package func repair(_ announced: [NodeProblem]) async { await engine.repair(announced) }

    /// As `Executor` has it.
    package func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        await engine.carryOutHere(work, progress: progress)
    }

    /// As `Executor` has it.
    package func prepare(_ work: Work) async -> Preparation { await engine.prepare(work) }

    /// As `Executor` has it.
    package func updateAddress(overwrites: Bool) async -> CommandOutcome {
        await engine.updateAddress(overwrites: overwrites)
    }

    /// As `Executor` has it.
    package func checkStart(after seen: NodeObservation) async -> StartProspect {
        await engine.checkStart(after: seen)
    }

    /// As `Executor` has it.
    package func serving(at address: String) -> any Executor {
        HookedEngine(engine.serving(at: address), hooks: hooks.with(HookCall.own(address)))
    }

    /// As `Executor` has it.
    package func learn(_ surroundings: () -> Surroundings) {
        engine.learn(surroundings)
        hooks.learn(surroundings)
    }
}
