package import MusterAgent
package import MusterModel
internal import MusterRuntime
internal import Synchronization

/// The etcd server of a node. It uses an `EtcdExecutor` only while the server at the URL has proved
/// that it belongs to the node: see `EtcdOwner`. It also notices what happened to the disk.
package final class EtcdNode: Executor {
    let etcd: EtcdExecutor
    private let state = Mutex(State())

    private struct State {
        /// The last proof. It is repeated sometimes, because agents may have written new bindings.
        var proof: (own: EtcdStatus, mark: NodeFolder.Mark, at: Duration)?
        /// Whether the last observation has waited in vain for the server's status.
        var wasSilent = false
    }

    private static let proofAgeMax = Duration.seconds(30)

    package init(options: EtcdOptions, folder: NodeFolder, hooks: (any ServerControl)?) {
        etcd = EtcdExecutor(options: options, folder: folder, hooks: hooks)
        etcd.client.expect(nil, at: options.endpoint)
    }

    /// As `Executor` has it.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        // They are for the server that has answered before, and another one may listen now.
        _ = etcd.takeNotes()
        let isRunning: Bool
        do throws(EtcdClient.Problem) {
            isRunning = try await prove() != nil
            state.withLock { $0.wasSilent = false }
        } catch {
            state.withLock { $0.wasSilent = error.isTimeout }
            if case .wrongServer = error { throw problem(error) }
            return try await etcd.unasked(error)
        }
        if !isRunning {
            var seen = try await etcd.observeStopped()
            if seen.blank { seen.problems += etcd.joiningProblems() }
            return seen
        }
        let seen: NodeObservation
        do throws(ExecutorProblem) {
            seen = try await etcd.observe()
        } catch {
            try checkSteadiness()
            throw error
        }
        // Another server may have given one of the answers.
        try checkSteadiness()
        return adapted(seen)
    }

    /// As `Executor` has it.
    package func annotate() async { await etcd.annotate() }

    /// The observation with what follows from the version and the voters.
    private func adapted(_ seen: NodeObservation) -> NodeObservation {
        guard let own = state.withLock({ $0.proof })?.own else { return seen }
        let voters = seen.groups.first?.view?.members.filter { $0.member.role == .voter }
        // Only the leader knows who is away. With up to three voters, none may be.
        let away = voters?.count { $0.contactAge.map { $0 > .seconds(5) } ?? true } ?? 0
        let count = voters?.count ?? 0
        let isEnough = count > 3 && count - away > (count + 1) / 2
        var seen = seen
        if let problem = EtcdVersion(own.version)?.unknown { seen.problems.append(problem) }
        for index in seen.list.indices {
            seen.list[index].capabilities.addNeedsAllVoters =
                !(isEnough && EtcdOptions.addsWhileVotersAreAway(own.version))
        }
        return seen
    }

    private func checkSteadiness() throws(ExecutorProblem) {
        do throws(EtcdClient.Problem) {
            try etcd.client.checkSteadiness()
        } catch {
            throw problem(error)
        }
    }

    private func problem(_ error: EtcdClient.Problem) -> ExecutorProblem {
        guard case .wrongServer(let reason, let advice) = error else {
            return .unavailable("\(error)")
        }
        return .blocked(
            NodeProblem(
                .wrongServer, kind: "otherServer", group: etcd.options.group, reason, advice: advice
            ))
    }

    /// As `Executor` has it.
    package func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        await etcd.carryOutHere(work, progress: progress)
    }

    /// As `Executor` has it.
    package func updateAddress(overwrites: Bool) async -> CommandOutcome {
        await etcd.updateAddress(overwrites: overwrites)
    }

    /// As `Executor` has it.
    package func checkStart(after seen: NodeObservation) async -> StartProspect {
        await etcd.checkStart(after: seen)
    }

    /// As `Executor` has it.
    package func prepare(_ work: Work) async -> Preparation {
        do throws(EtcdClient.Problem) {
            _ = try await prove()
        } catch {
            return .over(.failed(.failed, "\(error)"))
        }
        return await etcd.prepare(work)
    }

    /// As `Executor` has it.
    package func check(_ outage: PlannedOutage) async -> EngineCheck {
        do throws(EtcdClient.Problem) {
            // A server that does not run takes no part in a majority, and changes no members.
            guard try await prove() != nil, let view = try await etcd.look(isStrict: false) else {
                return .notOffered
            }
            return await EtcdOutageCheck(outage: outage, view: view, etcd: etcd).result()
        } catch {
            return await result(ofFailedCheck: outage, error)
        }
    }

    private func result(ofFailedCheck outage: PlannedOutage, _ error: EtcdClient.Problem) async
        -> EngineCheck
    {
        // The commands that stop or clear a server ask the other members, and refuse while it is one of them.
        if let work = outage.work, work.command.action != .removeMember { return .notOffered }
        if outage.isRestart, error.isTimeout {
            let silence = "etcd does not answer in time"
            // This is the second missing answer, so no further observation is needed.
            if state.withLock({ $0.wasSilent }) { return .unavailable(silence) }
            return await resultOfUnansweredCheck(silence)
        }
        return .refused("etcd at \(etcd.options.endpoint) cannot be asked: \(error)")
    }

    // MARK: The proof

    /// Lets the server prove that it belongs to this node.
    ///
    /// - Returns: the member; nil if no server listens.
    private func prove() async throws(EtcdClient.Problem) -> UInt64? {
        let (client, url, mark) = (etcd.client, etcd.options.endpoint, etcd.folder.mark)
        let own: EtcdStatus
        do throws(EtcdClient.Problem) {
            own = try await client.statusOfAny(url)
        } catch .unreachable {
            client.expect(nil, at: url)
            return nil
        }
        if let last = state.withLock({ $0.proof }), last.own.member == own.member,
            last.mark == mark,
            etcd.now - last.at < Self.proofAgeMax
        {
            client.expect(own.member, at: url)
            try client.checkSteadiness()
            return own.member
        }
        client.expect(own.member, at: url)
        do throws(EtcdClient.Problem) {
            try await etcd.prove(own)
        } catch {
            client.expect(nil, at: url)
            state.withLock { $0.proof = nil }
            throw error
        }
        state.withLock { $0.proof = (own, etcd.folder.mark, etcd.now) }
        return own.member
    }
}
