package import MusterAgent
package import MusterModel
internal import Synchronization

// Commands for the controller on this machine, which hooks carry out.

extension KraftExecutor {
    /// As `Executor` has it.
    package func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        if let misdirection = misdirection(work.command) { return misdirection }
        if work.command.action.name == "syncGroup" { return unsupported(work.command) }
        guard work.command.store == folder.mark.identity.store else {
            return .failed(.rejected, retryable: false, "the command is for another disk")
        }
        let disk: KraftDisk
        do throws(ExecutorProblem) {
            disk = try self.disk()
        } catch {
            return .failed(.failed, error.description)
        }
        if case .startMember = work.command.action { return await start(work, disk) }
        var (isRunning, isBroker) = (false, false)
        do throws(KafkaProblem) {
            let sight = try await look(disk)
            (isRunning, isBroker) = (true, sight.server.isBroker)
            guard let quorum = sight.quorum else {
                return .failed(.failed, "no controller leads, so nobody knows who votes")
            }
            if quorum.voters.contains(where: { $0.seat == disk.seat }) {
                return .failed(.preconditionFailed, "the controller \(disk.id) votes")
            }
        } catch .absent {
            // It does not run.
        } catch {
            return .failed(.failed, "\(error)")
        }
        return await retire(work, disk, isRunning: isRunning, isBroker: isBroker)
    }

    /// Stops or clears a controller without a vote, as far as that harms nothing else.
    private func retire(
        _ work: Work, _ disk: KraftDisk, isRunning: Bool, isBroker: Bool
    ) async -> CommandOutcome {
        let isStop = work.command.action == .stopMember
        let (isOnlyController, canClear): (Bool, Bool)
        do throws(LocalProblem) {
            isOnlyController = try !KraftDisk.isOfBroker(folder.path) && !isBroker
            canClear = try folder.serverData().doubts.isEmpty
        } catch {
            return .failed(.failed, error.description)
        }
        guard let hooks = hooks?.with(variables(disk)), isOnlyController, isStop || canClear else {
            // A controller without a vote disturbs no election.
            if isStop { return .succeeded(detail: "it has no vote, and may continue to run") }
            // Kafka gives its log to any observer, and a vote only when it is up to date.
            return .succeeded(detail: "it joins with its data, and no file was changed")
        }
        if isStop { return await hooks.carryOutHere(work) { _ in } }
        return await clear(work, disk, hooks, isRunning: isRunning)
    }

    /// What a hook needs to format the disk.
    func variables(_ disk: KraftDisk) -> [String] {
        ["MUSTER_KAFKA_CLUSTER=\(disk.cluster)", "MUSTER_KAFKA_ID=\(disk.id)"]
    }

    /// Starts the controller, or waits for it if somebody else starts it.
    private func start(_ work: Work, _ disk: KraftDisk) async -> CommandOutcome {
        if await !isListening(), let hooks = hooks?.with(variables(disk)) {
            do throws(LocalProblem) {
                if try disk.isFormattedAsFounder(in: folder.path) { return refusalOfFounder }
                try await setOwnVoteAside(disk)
            } catch {
                return .failed(.failed, error.description)
            }
            let outcome = await hooks.carryOutHere(work) { _ in }
            guard case .succeeded = outcome else { return outcome }
        }
        let end = ContinuousClock.now + options.startLimit
        while ContinuousClock.now < end, !Task.isCancelled {
            if await isListening() { return .succeeded(detail: "the controller runs") }
            // The loop ends if the task was cancelled.
            try? await Task.sleep(for: .milliseconds(500))
        }
        return .failed(
            .failed,
            hooks == nil
                ? "nobody has started the controller, and the agent has no --hooks to do it"
                : "the controller was started and does not answer")
    }

    private var refusalOfFounder: CommandOutcome {
        .failed(
            .preconditionFailed,
            "\(folder.path) was formatted with --standalone or --initial-controllers, so the controller would vote "
                + "without data; move only \(KraftDisk.log(in: folder.path)) out of its directory, "
                + "and always format with --no-initial-controllers")
    }

    private func isListening() async -> Bool {
        do throws(KafkaProblem) {
            _ = try await client.ask(options.controller) { connection throws(KafkaProblem) in
                try connection.controllers()
            }
            return true
        } catch {
            return false
        }
    }

    private func clear(
        _ work: Work, _ disk: KraftDisk, _ hooks: HookExecutor, isRunning: Bool
    ) async -> CommandOutcome {
        do throws(LocalProblem) {
            // Otherwise an earlier attempt has cleared the disk, and has kept the file.
            if try KraftDisk(in: folder.path) != nil { try KraftDisk.keep(in: folder.path) }
        } catch {
            return .failed(.failed, "the data cannot be cleared: \(error)")
        }
        let outcome = await hooks.clear(folder, work) { isRunning }
        guard case .succeeded = outcome else { return outcome }
        do throws(LocalProblem) {
            if let new = try KraftDisk(in: folder.path), new.directory != disk.directory {
                return outcome
            }
            return .failed(
                .failed, retryable: false,
                "the hook prepareNode has not formatted \(folder.path); it has to run "
                    + "kafka-storage.sh format with --no-initial-controllers")
        } catch {
            return .failed(.failed, retryable: false, error.description)
        }
    }
}
