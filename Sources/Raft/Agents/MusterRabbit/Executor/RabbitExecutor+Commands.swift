package import MusterAgent
internal import MusterModel
internal import Synchronization

extension RabbitExecutor {
    /// As `Executor` has it. RabbitMQ compares the command with the queue in the call that changes it.
    package func prepare(_ work: Work) async -> Preparation {
        .conditional { await self.change(work.command) }
    }

    private func change(_ command: Command) async -> CommandOutcome {
        guard let require = command.require, let group = command.group else {
            return .failed(.rejected, retryable: false, "the command has no preconditions")
        }
        guard let queue = memory.withLock({ $0.queues.name(of: group) }),
            let change = QueueChange(command, of: queue, require)
        else { return .failed(.notLeader, "this broker has no member of the queue") }
        guard require.leader == options.node else {
            return .failed(.notLeader, hint: require.leader, "\(require.leader) has to lead")
        }
        let changed: BrokerClient.Changed
        do throws(ErlangProblem) {
            changed = try await client.change(change)
        } catch {
            switch error {
            case .absent(let why), .starting(let why), .refused(let why), .unusable(let why):
                return .failed(.failed, "the broker cannot be asked: \(why)")
            case .silent(let why), .failed(let why): return .unknown(detail: why)
            }
        }
        return change.outcome(of: changed.answer) {
            let view = changed.view?.seen(
                SortedMap(), own: options.node, permitsChange: true, now: .zero, answers: [:])
            let report = GroupReport(
                group: group, state: view == nil ? .follower : .leader,
                term: changed.view?.term ?? Term(0), leader: view == nil ? nil : options.node,
                applied: nil, view: view)
            return Precondition(command: command, require: require).refusal(report)
        }
    }
}
