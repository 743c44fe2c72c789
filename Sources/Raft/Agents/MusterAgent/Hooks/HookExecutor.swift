package import MusterModel
internal import MusterRuntime
package import MusterWire
internal import Synchronization

/// Carries out commands with programs on this machine, one for each kind of command.
///
/// A program receives the command as a JSON document on standard input, and the variables of
/// `HookCall`. The exit code is the result: 0 success, 75 a failure without effect that may be
/// tried again, 78 one that may not, 69 the engine does not support this. Any other code or a
/// signal means an unknown result. JSON objects on standard output report the progress of a copy
/// (`bytes`, `bytesTotal`) and its last entry (`index`).
///
/// The program `observe` prints the current state as one JSON object: `blank`, `engine`, `list` (as
/// in `nodeUp`), `groups` (as in `groupObserved`), `member`, `warnings`. Its `MUSTER_NODE` is the
/// agent's own node. So is that of `checkStart`, which says why a server could not start.
/// `StopCheck` describes the program `checkStop`.
package struct HookExecutor: Executor {
    private let folder: HookFolder
    private let data: String
    private let timeMax: Duration
    private let copyMax: Duration
    private var extra: [String] = []
    /// The variables of the program `observe`.
    private var own: [String] = []
    /// The agent's node; nil if the hooks serve a built-in engine.
    private var ownNode: NodeID?
    private let server = HookServer()
    private let ages = HookAges()
    private let memory = HookMemory()

    /// - Parameters:
    ///   - data: the data directory of the node.
    ///   - timeMax: the time limit of a program. A copy may take longer while it makes progress.
    ///   - copyMax: the time limit of a copy that makes progress.
    package init(
        folder: HookFolder, data: String, timeMax: Duration = .seconds(60),
        copyMax: Duration = .seconds(7 * 24 * 3600)
    ) {
        self.folder = folder
        self.data = data
        self.timeMax = timeMax
        self.copyMax = copyMax
    }

    /// The same executor with additional variables, `NAME=VALUE`.
    package func with(_ variables: [String]) -> HookExecutor {
        var other = self
        other.extra += variables
        return other
    }

    /// The same executor with the node for the program `observe`.
    package func beside(_ node: NodeID, of cluster: ClusterID) -> HookExecutor {
        var other = self
        other.own = ["MUSTER_CLUSTER=" + cluster.text, "MUSTER_NODE=" + node.text]
        other.ownNode = node
        return other
    }

    /// A problem that names those of these programs that do not exist or may not be run; nothing if
    /// all can be run.
    package func missing(_ names: [String]) -> [NodeProblem] {
        var (absent, found): ([String], [NodeProblem]) = ([], [])
        for name in names {
            do throws(LocalProblem) {
                if try folder.program(name) == nil { absent.append(name) }
            } catch {
                found.append(
                    NodeProblem(
                        .hookMissing, kind: "hookUnusable", about: [name], error.description))
            }
        }
        if absent.isEmpty { return found }
        return found + [
            NodeProblem(
                .hookMissing, kind: "hookAbsent", about: absent,
                "\(folder.path) has no program \(absent.joined(separator: ", ")), so the commands "
                    + "with these names will fail",
                advice: "install the hooks of your engine there, or write these programs")
        ]
    }

    /// As `Executor` has it. All programs get the address.
    package func serving(at address: String) -> any Executor { with(HookCall.own(address)) }

    /// As `Executor` has it.
    package func learn(_ surroundings: () -> Surroundings) {
        let known = surroundings()
        memory.surroundings.withLock { $0 = known }
    }

    // MARK: Looking

    package var isOnlyWitnessOfData: Bool { true }

    /// As `Executor` has it.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        let lines = Mutex<[String]>([])
        let program: String
        do throws(LocalProblem) {
            guard let found = try folder.program("observe") else {
                throw LocalProblem("there is no program observe in \(folder.path)")
            }
            program = found
        } catch {
            throw .unavailable(error.description)
        }
        let variables =
            HookCall.ofObservation(data: data, memory.surroundings.withLock { $0 }) + own + extra
        let (end, said) = await run(program, variables, []) { line in
            lines.withLock { $0.append(line) }
            return false
        }
        guard end == .exited(0) else {
            throw .unavailable("\(program) \(end.sentence(limit: timeMax)): \(said)")
        }
        let stated: StatedObservation
        do throws(ExecutorProblem) {
            stated = try ObservationText(text: lines.withLock { $0.joined(separator: "\n") }).read()
        } catch {
            throw .unavailable("\(program) \(error)")
        }
        if let problem = ownNode.flatMap(stated.problemIfServerIsNot) { throw .blocked(problem) }
        let seen = memory.observation(stated)
        ages.note(seen)
        return seen
    }

    /// As `Executor` has it: the program that starts the server must exist, and the optional program
    /// `checkStart` must succeed.
    package func checkStart(after seen: NodeObservation) async -> StartProspect {
        let absent = missing(["startMember"])
        if !absent.isEmpty { return StartProspect(absent) }
        let program: String
        do throws(LocalProblem) {
            // Never `default`: it may take an action that it does not know for a command.
            guard let found = try folder.file("checkStart") else { return StartProspect() }
            program = found
        } catch {
            return StartProspect([
                NodeProblem(
                    .hookMissing, kind: "hookUnusable", about: ["checkStart"], error.description)
            ])
        }
        let known = memory.surroundings.withLock { $0 }
        let variables = HookCall.ofObservation(data: data, known) + ["MUSTER_ACTION=checkStart"]
        let lines = Mutex<[String]>([])
        let (end, errors) = await run(program, variables + own + extra, []) { line in
            lines.withLock { $0.append(line) }
            return false
        }
        var prospect = StartProspect(printed: lines.withLock { $0 }, by: program)
        if end == .exited(0) { return prospect }
        let said = errors.split(whereSeparator: \.isNewline).joined(separator: "; ")
        let isExplained = [.exited(75), .exited(78)].contains(end) && !said.isEmpty
        let ending = "\(program) \(end.sentence(limit: timeMax))" + (said.isEmpty ? "" : ": ")
        prospect.problems = [
            NodeProblem(.other, kind: "startRefused", isExplained ? said : ending + said)
        ]
        return prospect
    }

    /// As `Executor` has it: the optional program `checkStop` answers.
    package func check(_ outage: PlannedOutage) async -> EngineCheck {
        await check(outage, observedBy: self)
    }

    /// - Parameter observer: tells whether the server runs, if the program gives no answer.
    func check(_ outage: PlannedOutage, observedBy observer: any Executor) async -> EngineCheck {
        if let why = outage.work.flatMap({ HookFolder.refusal(of: $0.command) }) {
            // The command itself is rejected for the same reason, if a hook has to carry it out.
            return .unavailable(why)
        }
        let check = StopCheck(outage: outage, known: memory.surroundings.withLock { $0 })
        do throws(LocalProblem) {
            // Never `default`: it may end with any code for an action that it does not know.
            guard let program = try folder.file(StopCheck.name) else { return .notOffered }
            return try await answer(of: program, to: check)
        } catch {
            // A failed observation has a meaning too.
            let seen = try? await observer.observe()
            return check.result(
                after: error.description, seen: seen,
                hasCopies: memory.hasSeenCopies.withLock { $0 })
        }
    }

    private func answer(of program: String, to check: StopCheck) async throws(LocalProblem)
        -> EngineCheck
    {
        let lines = Mutex<[String]>([])
        let limit = min(timeMax, StopCheck.timeMax)
        let cluster = own.filter { $0.hasPrefix("MUSTER_CLUSTER=") }
        let variables = HookCall.of(check, data: data) + cluster + extra
        let (end, errors) = await run(program, variables, [], limit: limit) { line in
            lines.withLock { $0.append(line) }
            return false
        }
        do throws(LocalProblem) {
            let output = lines.withLock { $0.joined(separator: "\n") }
            return try StopCheck.answer(end, output: output, errors: errors, limit: limit)
        } catch {
            throw LocalProblem("the hook \(StopCheck.name) \(error)")
        }
    }

    // MARK: Carrying out

    /// As `Executor` has it.
    package func prepare(_ work: Work) async -> Preparation {
        let command = work.command
        if let why = whyNot(command) { return .over(why) }
        do throws(ExecutorProblem) {
            let seen = try await observe()
            let report = seen.groups.first { $0.group == command.group }
            let isInForce = command.require.flatMap { required in
                command.group.flatMap { ages.isInForce(required.version, $0, seen) }
            }
            return .seen(report, isInForce: isInForce) {
                await carryOut(work, seeing: report?.view) { _ in }
            }
        } catch {
            return .over(
                .failed(.failed, "the group cannot be observed before the command: \(error)"))
        }
    }

    /// As `Executor` has it.
    package func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        if let why = whyNot(work.command) { return why }
        return await carryOut(work, seeing: nil, progress)
    }

    /// Why no program is run for the command; nil if one is.
    private func whyNot(_ command: Command) -> CommandOutcome? {
        if let why = HookFolder.refusal(of: command) {
            return .failed(.rejected, retryable: false, why)
        }
        do throws(LocalProblem) {
            return try folder.program(for: command.action.name) == nil ? missing(command) : nil
        } catch {
            return .failed(.rejected, retryable: false, error.description)
        }
    }

    private func missing(_ command: Command) -> CommandOutcome {
        let name = command.action.name
        return .failed(
            .unsupported, retryable: false,
            "there is no program \(name) and no program default in \(folder.path)")
    }

    /// - Parameter view: what the leader sees of the group; nil for a command for the node itself.
    private func carryOut(
        _ work: Work, seeing view: LeaderView?,
        _ progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        let name = work.command.action.name
        do throws(LocalProblem) {
            // Looked up again, because observing the group may have taken long.
            guard let (_, form) = try folder.program(for: name),
                let call = try HookCall(work, in: folder, data: data, view: view)
            else { return .failed(.failed, "the program \(name) was deleted") }
            if case .stopMember = work.command.action { await server.stopped() }
            if form != .server { return await carryOut(work, call, progress) }
            let isStopped = await isStopped
            return await server.start(for: work.command.store, isStopped: isStopped) {
                await carryOut(work, call, progress)
            }
        } catch {
            return .failed(.rejected, retryable: false, error.description)
        }
    }

    /// Whether the node's servers are known to be stopped.
    private var isStopped: Bool {
        get async {
            // A server that cannot be observed is started again.
            guard let groups = try? await observe().groups else { return true }
            return groups.contains { $0.state == .stopped }
        }
    }

    private func carryOut(
        _ work: Work, _ call: HookCall, _ progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        let said = Mutex(HookProgress())
        let group = work.command.group
        let isCopy = work.command.action.name == "syncGroup"
        let permits = HookCall.permits(memory.surroundings.withLock { $0 })
        let (end, errors) = await run(
            call.program, call.variables + permits + extra, call.input, isCopy: isCopy
        ) { line in
            guard let copied = said.withLock({ $0.take(line) }) else { return false }
            if let group {
                progress(
                    CopyProgress(
                        group: group, bytes: copied.bytes, bytesTotal: copied.bytesTotal))
            }
            return true
        }
        let last = said.withLock { $0 }
        let detail = errors.isEmpty ? last.text : errors
        let sentence = end.sentence(limit: timeMax, isCopy: isCopy)
        switch end {
        case .exited(0): return .succeeded(detail: last.text, index: last.index)
        case .exited(75): return .failed(.failed, detail)
        case .exited(78): return .failed(.failed, retryable: false, detail)
        case .exited(69): return .failed(.unsupported, retryable: false, detail)
        case .notStarted: return .failed(.failed, "\(call.program) \(sentence)")
        case .exited, .signalled, .timedOut, .endless, .flooded, .abandoned:
            return .unknown(detail: "\(work.command.action.name) \(sentence): \(detail)")
        }
    }

    private func run(
        _ program: String, _ variables: [String], _ input: [UInt8], isCopy: Bool = false,
        limit: Duration? = nil, onLine: @escaping @Sendable (String) -> Bool
    ) async -> (HookRun.End, String) {
        // A copy may take long. A stopping agent does not wait for it.
        let isCancelled = Latch()
        let work = HookRun(
            program: program, environment: variables,
            input: input, timeMax: limit ?? timeMax, isCopy: isCopy, copyMax: copyMax,
            isAbandoned: { isCancelled.isOpen }, onLine: onLine)
        return await withTaskCancellationHandler {
            await BlockingThread.run(work.run)
        } onCancel: {
            isCancelled.open()
        }
    }
}

extension NodeObservation {
    /// The output of the program `observe`.
    package init(reading value: JSONValue) throws(JSONReadError) {
        self = try StatedObservation(reading: value).observation(in: Surroundings())
    }
}
