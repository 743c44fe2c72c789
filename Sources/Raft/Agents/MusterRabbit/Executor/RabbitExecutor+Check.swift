package import MusterAgent
package import MusterModel

// RabbitMQ's own check (rule 4.11).

extension RabbitExecutor {
    /// As `Executor` has it.
    ///
    /// Most commands take out no server: `removeMember` is about one queue, and `stopMember` often
    /// leaves the broker running. So a command asks `refusalByCheck` when it knows that the broker goes.
    package func check(_ outage: PlannedOutage) async -> EngineCheck {
        guard outage.isRestart else { return .answered() }
        // The check below deals with a broker that does not answer.
        if (try? await client.hasStartBlocker()) == true {
            return .refused(BrokerSight.problemOfStartBlocker.sentence)
        }
        // Without the log, no broker is known to be stopped.
        let roster = (try? await roster()) ?? SortedMap()
        let answer = await askBroker { check throws(ErlangProblem) in
            let split = try await client.split(among: roster, patience: .seconds(5))
            await splitWatch.remember(split)
            return check.beforeRestart(of: options.node, during: split)
        }
        // A broker that hangs or has ended still has the queues that it had when it last answered.
        let losses = splitMemory.losses
        return answer.result == .unavailable && !losses.isEmpty ? .answered(losses) : answer
    }

    /// The outcome of a command that must not stop or reset the broker now; nil if it may.
    func refusalByCheck(of work: Work) async -> CommandOutcome? {
        var answer = await askBroker { $0.beforeEnd(of: options.node) }
        if answer.result == .unavailable { answer = await askOtherBroker() }
        return answer.veto(accepting: work.command.risks).map {
            .failed(.preconditionFailed, "the engine's own check refuses: \($0)")
        }
    }

    /// Whether the cluster can do without this broker, which starts, pauses or is cut off.
    ///
    /// Such a broker may be what the others wait for. Muster's proof cannot decide that: it takes a removed
    /// node for gone, while RabbitMQ counts its broker until after the stop.
    func askOtherBroker() async -> EngineCheck {
        do throws(ErlangProblem) {
            guard let other = try await otherBroker() else { return .answered() }
            return .answered(
                try await client(of: other.node).check().harmsToCluster(byEndOf: options.node))
        } catch {
            return .refused(
                "nobody knows whether the others need this broker for their majority: \(error)")
        }
    }

    private func askBroker(_ judge: (BrokerCheck) async throws(ErlangProblem) -> EngineCheck) async
        -> EngineCheck
    {
        do throws(ErlangProblem) {
            return try await judge(try await client.check())
        } catch {
            return switch error {
            case .absent(let why), .starting(let why):
                .unavailable("the broker does not run: \(why)")
            case .silent(let why) where error.isPartialFailure:
                .unavailable("the broker does not work: \(why)")
            case .silent(let why): await resultOfUnansweredCheck("the broker does not work: \(why)")
            case .refused(let why), .unusable(let why), .failed(let why):
                .refused("RabbitMQ's check has no result: \(why)")
            }
        }
    }
}
