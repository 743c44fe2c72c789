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
        if case .startMember = work.command.action {
            // The hook would allow the start that `mayStart` prevents. A running broker is not started.
            if splitMemory.hasUnsharedQueues, (try? await client.look()) == nil {
                return .failed(
                    .preconditionFailed, "a start can delete queues that only this broker knows")
            }
            return await start(work)
        }
        var (sight, isRunning): (BrokerSight?, Bool) = (nil, true)
        do throws(ErlangProblem) {
            sight = try await client.look()
        } catch .absent {
            isRunning = false
        } catch .starting {
            // A starting broker answers no question, but counts as running because it uses its data.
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
        if let refusal = await refusalToClear(work.command, sight) { return refusal }
        if isRunning, let refusal = await refusalByCheck(of: work) { return refusal }
        return await hooks.clear(folder, work) { isRunning }
    }

    /// The outcome if the disk has last copies that the request has not given up; nil if it has none.
    private func refusalToClear(_ command: Command, _ sight: BrokerSight?) async -> CommandOutcome?
    {
        if await holdsNoData { return nil }
        do throws(ErlangProblem) {
            let copies = try await source(sight).lastCopies(on: options.node, returns: true)
            let harms = copies.harms(beyond: command.risks)
            if harms.isEmpty { return nil }
            return .failed(
                .preconditionFailed,
                "the data is kept, because \(harms.sentence); to give a queue up, repeat the request "
                    + "with --risk-group NAME")
        } catch .absent {
            if command.wipes, command.risks.groups.contains("*") { return nil }
            return .failed(
                .failed,
                "the data is kept, because no broker answers that could tell which queues need it; start a broker"
            )
        } catch {
            return .failed(.failed, "nobody knows which queues need the data: \(error)")
        }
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
            // A broker does not answer in the first seconds of its start, which the hook would end.
            if !isRunning, await !holdsNoData,
                let need = await askOtherBroker().veto(accepting: work.command.risks)
            {
                return .succeeded(detail: "the broker does not run, and may start, because \(need)")
            }
            let stops = isRunning && hooks.missing(["stopMember"]).isEmpty
            if stops, let refusal = await refusalByCheck(of: work) { return refusal }
            let outcome = await hooks.carryOutHere(work) { _ in }
            if stops, case .succeeded = outcome, let undone = await undoStopIfNeeded(work, hooks) {
                return undone
            }
            guard case .failed(let failure, _) = outcome, failure.code == .unsupported else {
                return outcome
            }
        }
        return .succeeded(
            detail: isRunning
                ? "the broker has no queue and continues to run; get a permit before you stop it"
                : "the broker does not run")
    }

    /// Starts the broker again if a queue needs it. RabbitMQ gives it members of new queues until it has
    /// stopped, so no check before the stop can know them all.
    ///
    /// - Returns: nil if the broker stays stopped.
    private func undoStopIfNeeded(_ work: Work, _ hooks: HookExecutor) async -> CommandOutcome? {
        // If no broker answers, the reports of the queue's other members show its trouble.
        guard let other = try? await otherBroker(),
            let count = try? await client(of: other.node).stranded(without: options.node),
            count > 0,
            // A broker must not vote in place of an earlier disk.
            (try? await recordedDisk(other.sight)) == work.command.store
        else { return nil }
        var start = work
        start.command.action = .startMember(index: nil, minTerm: nil, votedFor: nil)
        let need = "the broker is needed for the majority of \(counted(count, "new queue"))"
        guard case .succeeded = await hooks.carryOutHere(start, progress: { _ in }),
            await waitForBroker() != nil
        else { return .failed(.failed, "\(need), and could not be started again; start it") }
        return .failed(.preconditionFailed, "\(need), so it was started again")
    }

    /// The queues that Muster does not move and that would lose messages without the broker's data; nil
    /// if there are none.
    private func whyKept(_ sight: BrokerSight?) async throws(ErlangProblem) -> String? {
        let count = try await source(sight).held(by: options.node)
        if count == 0 { return nil }
        return "classic queues or streams have messages only on this broker (\(count))"
    }

    /// The broker that knows the queues on this disk.
    ///
    /// - Parameter sight: nil if the own broker does not answer.
    private func source(_ sight: BrokerSight?) async throws(ErlangProblem) -> BrokerClient {
        if sight != nil { return client }
        guard let other = try await otherBroker() else {
            throw .absent("there is no other broker; start this one")
        }
        return client(of: other.node)
    }
}
