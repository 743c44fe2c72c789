package import MusterAgent
internal import MusterModel
internal import Synchronization

extension EtcdExecutor {
    /// The refusal of a command for another group; nil for etcd's only group.
    func misdirection(_ command: Command) -> CommandOutcome? {
        guard let group = command.group, group != options.group else { return nil }
        return .failed(.rejected, retryable: false, "etcd's group is \(options.group)")
    }

    // MARK: Changes, on the leader

    /// As `Executor` has it.
    package func prepare(_ work: Work) async -> Preparation {
        let command = work.command
        if let misdirection = misdirection(command) { return .over(misdirection) }
        if command.action == .demoteMember {
            return .over(.failed(.unsupported, retryable: false, "etcd has no demoteMember"))
        }
        let view: EtcdView
        do throws(EtcdClient.Problem) {
            guard let found = try await look(isStrict: true) else {
                return .over(.failed(.failed, "etcd does not answer"))
            }
            view = found
        } catch {
            return .over(.failed(.failed, "the group cannot be observed: \(error)"))
        }
        guard folder.mark.engine == "\(view.own.cluster)" else {
            return .over(.failed(.rejected, retryable: false, foreign(view.own)))
        }
        if case .transferLeadership(let target) = command.action, view.report.leader == target {
            return .over(.succeeded(detail: "\(target) leads already"))
        }
        let isValid = command.require.map { require in
            memory.withLock { $0.isInForce(require.version, view.members) }
        }
        return .seen(view.report, isInForce: isValid) { await self.propose(work, view) }
    }

    private func propose(_ work: Work, _ view: EtcdView) async -> CommandOutcome {
        let command = work.command
        if case .transferLeadership(let target) = command.action {
            return await transfer(to: target, view)
        }
        switch (command.action, view.find(command.node, command.store, address: work.address)) {
        case (_, .another(let member)):
            return .failed(
                .preconditionFailed,
                "\(command.node) is the member \(member.hex), with another disk")
        case (.addMember(let role), .none): return await add(work, role.member, view)
        case (.addMember(let role), .member(let member)):
            if member.isLearner == (role.member == .learner) || role.member == .learner {
                return .succeeded(detail: "it is the member \(member.hex) already")
            }
            return .failed(.rejected, retryable: false, "it is a learner already")
        case (.removeMember, .none): return .succeeded(detail: "it is not a member")
        case (.removeMember, .member(let member)):
            if member.id == view.own.member {
                return .failed(.preconditionFailed, "the leader is not removed")
            }
            return await carryThrough("remove", member) { $0 == nil }
        case (.promoteMember, .member(let member)):
            if !member.isLearner { return .succeeded(detail: "it is a voter already") }
            let binding = options.prefix + EtcdBindings.bound + member.hex
            if let reason = await revisions.reasonAgainstPromotion(
                of: member, at: urls(of: member), key: binding)
            {
                return .failed(.failed, reason)
            }
            return await carryThrough("promote", member) { $0?.isLearner == false }
        default:
            return .failed(.rejected, retryable: false, "\(command.node) is not a member")
        }
    }

    private func add(
        _ work: Work, _ role: MemberRole, _ view: EtcdView
    ) async -> CommandOutcome {
        let command = work.command
        guard let peer = work.address, peer.hasPrefix("http") else {
            return .failed(
                .failed,
                "the peer URL of \(command.node) is not known yet; its agent reports it")
        }
        if let owner = view.members.first(where: { $0.peers.contains(peer) }) {
            return .failed(
                .failed,
                "the agent of \(command.node) has the --etcd-peer of \(EtcdOwner.title(owner)); "
                    + "correct it")
        }
        let binding = EtcdBinding(node: command.node.text, store: command.store)
        // While etcd has no space, it accepts members but no keys. The binding is then written when
        // it has space again; until then this agent remembers it.
        client.expected.withLock { $0[peer] = binding }
        do throws(EtcdClient.Problem) {
            try await client.put(
                options.endpoint, key: options.prefix + EtcdBindings.expected + peer,
                value: binding.text)
        } catch {
            if !error.isLackOfSpace {
                return .failed(
                    .failed, "the disk of the new member could not be recorded: \(error)")
            }
        }
        do throws(EtcdClient.Problem) {
            let id = try await client.add(options.endpoint, peer: peer, isLearner: role == .learner)
            await bind(id, to: binding, peer: peer)
            return .succeeded(detail: "member \(String(id, radix: 16))")
        } catch {
            if let added = await listed().first(where: { $0.peers.contains(peer) }) {
                await bind(added.id, to: binding, peer: peer)
                return .succeeded(detail: "member \(added.hex), after: \(error)")
            }
            let outcome = Self.outcome(error)
            if case .failed = outcome {
                // If somebody adds a member there later, it is another one. If this fails, the
                // store stays expected until the node is added after all.
                client.expected.withLock { $0[peer] = nil }
                try? await client.forget(options.endpoint, options.prefix, peer: peer)
            }
            return outcome
        }
    }

    /// If writing the binding fails, the leader's next observation writes it.
    func bind(_ id: UInt64, to binding: EtcdBinding, peer: String) async {
        do throws(EtcdClient.Problem) {
            try await client.bind(options.endpoint, options.prefix, id, to: binding)
            try await client.forget(options.endpoint, options.prefix, peer: peer)
            client.expected.withLock { $0[peer] = nil }
        } catch {
            // The next observation does it.
        }
    }

    /// Removes or promotes a member, and checks the member list if etcd does not report a result.
    private func carryThrough(
        _ what: String, _ member: EtcdMember, isDone: @Sendable (EtcdMember?) -> Bool
    ) async -> CommandOutcome {
        do throws(EtcdClient.Problem) {
            try await client.change(options.endpoint, what, member.id)
            return .succeeded(detail: "member \(member.hex)")
        } catch {
            let list = await listed()
            if !list.isEmpty, isDone(list.first { $0.id == member.id }) {
                return .succeeded(detail: "member \(member.hex), after: \(error)")
            }
            return Self.outcome(error)
        }
    }

    private func transfer(to target: NodeID, _ view: EtcdView) async -> CommandOutcome {
        guard let member = view.members.first(where: { view.node(of: $0) == target }),
            !member.isLearner
        else { return .failed(.rejected, retryable: false, "\(target) is not a voter") }
        do throws(EtcdClient.Problem) {
            try await client.moveLeader(options.endpoint, to: member.id)
            return .succeeded(detail: "\(target) leads")
        } catch {
            // This does not change members, so the result is known soon.
            return Self.outcome(error)
        }
    }

    /// The current member list of the node's own server; empty if it does not answer.
    private func listed() async -> [EtcdMember] {
        // The result of the change then stays unknown.
        (try? await client.memberList(options.endpoint)) ?? []
    }

    /// gRPC codes for calls without effect, and whether they may be repeated.
    private static func outcome(_ problem: EtcdClient.Problem) -> CommandOutcome {
        let (code, words): (Int, String)
        switch problem {
        case .unreachable(let reason): return .failed(.failed, reason)
        case .garbled(let reason), .wrongServer(let reason, _):
            return .unknown(detail: reason)
        case .refused(let number, let text): (code, words) = (number, text)
        }
        switch code {
        // The last code means that the member did not know the agent's token yet.
        case 5, 6, 8, 9, 16: return .failed(.failed, words)
        case 7: return .failed(.rejected, retryable: false, "\(words); \(EtcdLogin.advice)")
        case 3, 12: return .failed(.rejected, retryable: false, words)
        default:
            // "Unavailable" is used for a failed check before the proposal and for a proposal
            // without an answer.
            let isCheck =
                words.contains("unhealthy cluster") || words.contains("not enough started members")
                || words.contains("no leader")
            return isCheck ? .failed(.failed, words) : .unknown(detail: words)
        }
    }
}
