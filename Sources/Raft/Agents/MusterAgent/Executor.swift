package import MusterModel

/// The agent's only interface to the engine.
///
/// An executor stores nothing that must survive its process. Its methods may be called at the same
/// time, and several commands for different groups may run in parallel. They must end without a
/// cancellation. If nothing has to change, a command succeeds.
package protocol Executor: Sendable {
    /// Observes the servers of the node. Called regularly, and by checks. It changes no data and no member.
    ///
    /// - Throws: `ExecutorProblem` if nothing can be observed. The agent continues to send
    ///   heartbeats.
    func observe() async throws(ExecutorProblem) -> NodeObservation

    /// Writes the agent's own notes to the engine, such as which disk its member has, if the last observation
    /// has missed them. Called after each regular observation. If it fails, the next one misses them again.
    func annotate() async

    /// Makes repairs that the last observation has offered. The journal has recorded each of them by now.
    func repair(_ announced: [NodeProblem]) async

    /// Carries out a command for the servers of the node: `prepareNode`, `syncGroup`, `startMember` or
    /// `stopMember`.
    ///
    /// - Parameter progress: receives the progress of a copy; may be called by any thread.
    func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome

    /// Looks at the group that the node leads, and prepares a change of its members or its leader.
    func prepare(_ work: Work) async -> Preparation

    /// Carries out `updateAddress`. Only an executor that reports a problem with `addressChange` gets it.
    ///
    /// - Parameter overwrites: whether an entry that somebody has changed is overwritten.
    func updateAddress(overwrites: Bool) async -> CommandOutcome

    /// What `startMember` would lead to on this blank node. It changes nothing.
    /// `StartCheck` says when it is called.
    ///
    /// - Parameter seen: the newest observation.
    func checkStart(after seen: NodeObservation) async -> StartProspect

    /// Asks the engine's own check whether a server may go away now. It changes nothing.
    ///
    /// The agent asks before a permit, and immediately before `stopMember` and `prepareNode`, always
    /// about its own node. It also asks the leader's executor before `removeMember`, about that member.
    func check(_ outage: PlannedOutage) async -> EngineCheck

    /// The same executor for a node whose server has this address; may be empty.
    func serving(at address: String) -> any Executor

    /// Gets what the agent knows of its cluster, before each observation.
    func learn(_ surroundings: () -> Surroundings)

    /// Whether only `observe` can tell that the node has lost its data. See `DataPresence`.
    var isOnlyWitnessOfData: Bool { get }
}

extension Executor {
    /// An executor whose data the agent finds on the disk.
    package var isOnlyWitnessOfData: Bool { false }

    /// An executor that keeps no notes in its engine.
    package func annotate() async {}

    /// An executor that offers no repairs.
    package func repair(_ announced: [NodeProblem]) async {}

    /// An executor that needs no address.
    package func serving(at address: String) -> any Executor { self }

    /// An executor that reads the members view itself, or needs none.
    package func learn(_ surroundings: () -> Surroundings) {}

    /// An executor whose engine has no check of its own.
    package func check(_ outage: PlannedOutage) async -> EngineCheck { .notOffered }

    /// An executor that corrects no address.
    package func updateAddress(overwrites: Bool) async -> CommandOutcome {
        .failed(.unsupported, retryable: false, "this agent corrects no address")
    }

    /// An executor whose servers can always start.
    package func checkStart(after seen: NodeObservation) async -> StartProspect { StartProspect() }

    /// The result of a check that the node's server has not answered in time.
    ///
    /// One missing answer does not show that the server is down, and a slow server still votes. So the server
    /// is observed once more. If it hangs, its restart is the cure, and the check must not stand in the way.
    package func resultOfUnansweredCheck(_ silence: String) async -> EngineCheck {
        // A server that cannot be observed has failed to answer twice.
        guard let seen = try? await observe(), seen.showsWorkingServer else {
            return .unavailable(silence)
        }
        return .refused("the server works, but did not answer the engine's check in time")
    }

    /// Carries out a command. A group is changed only if its leader's live view matches the command
    /// (membership rule 4.9), and a server goes only if the engine agrees (rule 4.11).
    package func carryOut(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        let command = work.command
        if let veto = await veto(against: work) { return veto }
        if case .updateAddress(let overwrites) = command.action {
            return await updateAddress(overwrites: overwrites)
        }
        if command.action.isOnOwnNode { return await carryOutHere(work, progress: progress) }
        guard let require = command.require else {
            return .failed(.rejected, retryable: false, "the command has no preconditions")
        }
        switch await prepare(work) {
        case .over(let outcome): return outcome
        case .conditional(let change): return await change()
        case .seen(let report, let isInForce, let change):
            var precondition = Precondition(command: command, require: require)
            precondition.requiredMembers = work.requiredMembers
            return if let refusal = precondition.refusal(report, isInForce: isInForce) {
                refusal
            } else {
                await change()
            }
        }
    }

    /// The failure if the engine forbids a command that stops, resets or takes out a server.
    private func veto(against work: Work) async -> CommandOutcome? {
        switch work.command.action {
        case .stopMember, .prepareNode, .removeMember:
            await .veto(by: check(PlannedOutage(of: work.command.node, by: work)), of: work.command)
        case .syncGroup, .startMember, .addMember, .promoteMember, .demoteMember,
            .transferLeadership, .observeGroup, .updateAddress:
            nil
        }
    }
}

/// How far an executor is with the change of a group.
package enum Preparation: Sendable {
    /// There is nothing to do, or the change is impossible.
    case over(CommandOutcome)
    /// What the node's server says of the group now, and the change. `Precondition` explains
    /// `isInForce`.
    case seen(GroupReport?, isInForce: Bool?, change: @Sendable () async -> CommandOutcome)
    /// The engine itself compares the command with the group, in the same step as the change.
    case conditional(change: @Sendable () async -> CommandOutcome)
}

/// Why an executor cannot observe anything.
package enum ExecutorProblem: Error, Hashable, Sendable {
    /// The next observation may succeed. The text is a sentence.
    case unavailable(String)
    /// The same, with what a person has to do.
    case blocked(NodeProblem)
    /// The disk was replaced: it has another store than the one that was announced.
    case replaced(String)
    /// The servers do not belong to this node. No command may change them, and a person must check.
    case foreign(String)
}

extension ExecutorProblem: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unavailable(let sentence), .replaced(let sentence), .foreign(let sentence): sentence
        case .blocked(let problem): problem.sentence
        }
    }
}
