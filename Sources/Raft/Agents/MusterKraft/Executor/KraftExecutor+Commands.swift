package import MusterAgent
internal import MusterModel
internal import Synchronization

extension KraftExecutor {
    /// The refusal of a command for another group; nil for the group of the controllers.
    func misdirection(_ command: Command) -> CommandOutcome? {
        guard let group = command.group, group != KraftOptions.group else { return nil }
        return .failed(
            .rejected, retryable: false, "the group of the controllers is \(KraftOptions.group)")
    }

    func unsupported(_ command: Command) -> CommandOutcome {
        .failed(.unsupported, retryable: false, "Kafka has no \(command.action.name)")
    }

    // MARK: Changes, on the leader

    /// As `Executor` has it.
    package func prepare(_ work: Work) async -> Preparation {
        let command = work.command
        if let misdirection = misdirection(command) { return .over(misdirection) }
        switch command.action {
        case .demoteMember, .transferLeadership: return .over(unsupported(command))
        default: break
        }
        let (disk, sight, quorum): (KraftDisk, KraftSight, KraftQuorum)
        let report: GroupReport
        do throws(ExecutorProblem) {
            disk = try self.disk()
            sight = try await lookAgain(disk)
            guard let found = sight.quorum else {
                return .over(.failed(.notLeader, "no controller leads"))
            }
            quorum = found
            let roster = try await roster()
            let unreachable = Set(await faults(disk, sight, anew: true).keys)
            report = memory.withLock { memory in
                memory.note(quorum)
                let view = memory.view(quorum, among: roster, unreachable: unreachable)
                return leaderReport(disk, quorum, view)
            }
        } catch {
            return .over(.failed(.failed, "the controllers cannot be observed: \(error)"))
        }
        let isInForce = command.require.map { required in
            memory.withLock { $0.isInForce(required.version) }
        }
        return .seen(report, isInForce: isInForce) { [self] in
            await propose(command, disk, sight, quorum)
        }
    }

    private func lookAgain(_ disk: KraftDisk) async throws(ExecutorProblem) -> KraftSight {
        do throws(KafkaProblem) {
            return try await look(disk)
        } catch {
            throw .unavailable("\(error)")
        }
    }

    private func leaderReport(
        _ disk: KraftDisk, _ quorum: KraftQuorum, _ view: LeaderView
    ) -> GroupReport {
        let isLeader = quorum.leader == disk.id
        return GroupReport(
            group: KraftOptions.group, state: isLeader ? .leader : .follower,
            term: view.version.term, leader: KraftSeat.node(of: quorum.leader), applied: nil,
            view: isLeader ? view : nil)
    }

    private func propose(
        _ command: Command, _ disk: KraftDisk, _ sight: KraftSight, _ quorum: KraftQuorum
    ) async -> CommandOutcome {
        let replicas = quorum.voters + quorum.observers
        let named = replicas.filter { $0.seat.node == command.node }.map(\.seat)
        // Muster knows no store of a voter that has never had an agent.
        let isUnknown = command.store == StoreID(high: 0, low: 0)
        let seat = named.first { isUnknown || $0.carries(command.store) }
        let voter = quorum.voters.map(\.seat).first { $0.node == command.node }
        if case .removeMember = command.action {
            guard let seat else { return .succeeded(detail: "it is not a member") }
            if voter == seat {
                return await send { connection throws(KafkaProblem) in
                    try connection.remove(seat, of: disk.cluster)
                }
            }
            memory.withLock { $0.note(.removed, of: seat) }
            return .succeeded(detail: "it has no vote")
        }
        guard let seat else {
            return .failed(
                .failed,
                "\(command.node) does not read from the leader; check its log, and its "
                    + "controller.quorum.bootstrap.servers")
        }
        if voter == seat { return .succeeded(detail: "it is a voter already") }
        if let voter {
            return .failed(
                .preconditionFailed, "\(command.node) votes with the disk \(voter.directory)")
        }
        if case .addMember(let role) = command.action {
            guard role.member == .learner else {
                return .failed(.unsupported, retryable: false, "a controller is promoted")
            }
            memory.withLock { $0.note(.added(command.store), of: seat) }
            return .succeeded(detail: "it reads the log")
        }
        return await promote(seat, disk, sight)
    }

    private func promote(
        _ seat: KraftSeat, _ disk: KraftDisk, _ sight: KraftSight
    ) async -> CommandOutcome {
        let endpoints: [KraftEndpoint]
        do throws(KafkaProblem) {
            endpoints = try await self.endpoints(of: seat.id, sight)
        } catch {
            return .failed(.failed, "\(error)")
        }
        return await send { connection throws(KafkaProblem) in
            try connection.add(seat, of: disk.cluster, at: endpoints)
        }
    }

    private func send(
        _ body: @escaping @Sendable (KafkaConnection) throws(KafkaProblem) -> Void
    ) async -> CommandOutcome {
        do throws(KafkaProblem) {
            try await client.change(options.controller, body)
            return .succeeded(detail: "a majority has written it")
        } catch {
            switch error {
            case .absent(let text), .failed(let text): return .failed(.failed, text)
            case .refused(_, let text): return .failed(.rejected, retryable: false, text)
            case .silent(let text), .unknown(let text): return .unknown(detail: text)
            case .notLeader: return .failed(.notLeader, "the controller does not lead any more")
            }
        }
    }
}
