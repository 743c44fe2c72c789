package import MusterAgent
package import MusterModel
internal import Synchronization

// Commands for the broker on this machine, which hooks carry out. One broker serves all queues.

extension RabbitExecutor {
    /// As `Executor` has it.
    package func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        if work.command.action.name == "syncGroup" {
            return .failed(.unsupported, retryable: false, "RabbitMQ copies its queues itself")
        }
        guard work.command.store == folder.mark.identity.store else {
            return .failed(.rejected, retryable: false, "the command is for another disk")
        }
        var work = work
        work.command.group = nil
        if case .startMember = work.command.action { return await start(work) }
        var (sight, isRunning): (BrokerSight?, Bool) = (nil, true)
        do throws(ErlangProblem) {
            sight = try await client.look()
        } catch .absent {
            isRunning = false
        } catch .starting {
            // It says nothing yet, and already uses its data.
        } catch {
            return .failed(.failed, "\(error)")
        }
        if let count = sight?.queues.count, count > 0 {
            return .failed(
                .preconditionFailed, "the broker has members of \(counted(count, "queue"))")
        }
        if case .stopMember = work.command.action {
            return await stop(work, sight, isRunning: isRunning)
        }
        guard let hooks else {
            return .failed(
                .unsupported, retryable: false, "the agent was given no directory of hooks")
        }
        do throws(ErlangProblem) {
            let mayBeLost = if work.command.wipes { true } else { await holdsNoData }
            if !mayBeLost, let reason = try await whyKept(sight) {
                return .failed(
                    .preconditionFailed,
                    "the data is kept, because \(reason); delete them, or allow their loss: add the "
                        + "node with --wipe \(work.command.store)")
            }
        } catch {
            return .failed(.failed, "nobody knows which queues need the data: \(error)")
        }
        if isRunning, let refusal = await refusalByCheck(of: work) { return refusal }
        return await hooks.clear(folder, work) { isRunning }
    }

    /// Stops the broker if there is a hook for it. Without one, a broker that has no quorum queue may
    /// continue to run. It does so if other queues need it.
    private func stop(
        _ work: Work, _ sight: BrokerSight?, isRunning: Bool
    ) async -> CommandOutcome {
        if let hooks {
            do throws(ErlangProblem) {
                if isRunning, let reason = try await whyKept(sight) {
                    return .succeeded(detail: "the broker continues to run, because \(reason)")
                }
            } catch {
                return .failed(.failed, "nobody knows which queues need the broker: \(error)")
            }
            let stops = isRunning && hooks.missing(["stopMember"]).isEmpty
            if stops, let refusal = await refusalByCheck(of: work) { return refusal }
            let outcome = await hooks.carryOutHere(work) { _ in }
            guard case .failed(let failure, _) = outcome, failure.code == .unsupported else {
                return outcome
            }
        }
        return .succeeded(
            detail: isRunning
                ? "the broker has no queue and continues to run" : "the broker does not run")
    }

    /// The queues that Muster does not move and that would lose messages without the broker's data; nil
    /// if there are none.
    ///
    /// - Parameter sight: nil if another broker has to be asked.
    private func whyKept(_ sight: BrokerSight?) async throws(ErlangProblem) -> String? {
        var source = client
        if sight == nil {
            guard let other = try await otherBroker() else {
                throw .absent("there is no other broker; start this one")
            }
            source = client(of: other.node)
        }
        let count = try await source.held(by: options.node)
        if count == 0 { return nil }
        return "classic queues or streams have messages only on this broker (\(count))"
    }
}
