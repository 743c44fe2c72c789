package import MusterAgent
package import MusterModel
internal import MusterRuntime
internal import Synchronization

// Commands for the member on this machine, which hooks carry out.

extension EtcdExecutor {
    /// As `Executor` has it.
    package func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome {
        let command = work.command
        if let misdirection = misdirection(command) { return misdirection }
        if command.action.name == "syncGroup" {
            return .failed(.unsupported, retryable: false, "etcd has no syncGroup")
        }
        guard command.store == folder.mark.identity.store else {
            return .failed(.rejected, retryable: false, "the command is for another disk")
        }
        guard let hooks = await localHooks() else {
            let missing = "the agent was given no directory of hooks"
            guard case .stopMember = command.action else {
                return .failed(
                    .unsupported, retryable: false, "\(missing); \(Self.adviceWithoutHooks)")
            }
            // A removed etcd ends by itself, sometimes a moment later.
            return await isRunning()
                ? .failed(.unsupported, "\(missing), and etcd still runs")
                : .succeeded(detail: "etcd has ended by itself")
        }
        let asked: Neighbours
        do throws(EtcdClient.Problem) {
            asked = try await askNeighbours()
        } catch {
            if case .stopMember = command.action, await isRemoved() {
                return await hooks.carryOutHere(work) { _ in }
            }
            return .failed(.failed, "no member can be asked: \(error)")
        }
        let own = asked.members.first { member in
            asked.bindings[member.id]?.store == command.store
                || asked.bindings[member.id] == nil && member.peers.contains(options.peer)
        }
        if case .startMember = command.action {
            return await start(work, own, asked.members, asked.bindings, hooks)
        }
        if let own {
            // Somebody has added this address again, and is about to start a server that the hook could stop.
            if case .stopMember = command.action, asked.bindings[own.id] == nil, own.name.isEmpty,
                await !isRunning()
            {
                return .succeeded(detail: "etcd has ended by itself")
            }
            return .failed(.preconditionFailed, "this disk is the member \(own.hex)")
        }
        guard case .prepareNode = command.action else {
            return await hooks.carryOutHere(work) { _ in }
        }
        return await clear(work, hooks, unlessOf: asked.members)
    }

    /// Clears the disk unless a member has its data. The agent's files may be newer than the data.
    private func clear(
        _ work: Work, _ hooks: any ServerControl, unlessOf members: [EtcdMember]
    ) async -> CommandOutcome {
        // A directory that cannot be read is not cleared either.
        let owner = try? await disk().owner
        guard let member = members.first(where: { $0.id == owner?.member }) else {
            return await clear(work, hooks)
        }
        return .failed(
            .preconditionFailed,
            "the data on this disk is of \(member.hex), which is still a member"
        )
    }

    /// Starts the member of this disk.
    ///
    /// - Parameter own: the member; nil if this disk has none.
    private func start(
        _ work: Work, _ own: EtcdMember?, _ members: [EtcdMember],
        _ bindings: [UInt64: EtcdBinding], _ hooks: any ServerControl
    ) async -> CommandOutcome {
        guard let own else { return .failed(.preconditionFailed, "this disk is not a member") }
        if let refusal = misplaced(own, work.command, bindings) { return refusal }
        if let failure = await makeRoom(for: own, members, work, hooks) { return failure }
        let outcome = await bringUp(work, own, members, bindings, hooks)
        if case .succeeded = outcome { return outcome }
        await forgetUnstarted()
        return outcome
    }

    /// Whether the members that answer have removed this one.
    ///
    /// A removed server may call elections all the time, and the others then have no leader that
    /// could confirm a read. The manager commands the stop only after the removal was committed.
    private func isRemoved() async -> Bool {
        let mark = folder.mark
        var isKnown = false
        for url in client.others where url != options.endpoint {
            // Who does not answer, or is of another cluster, says nothing.
            guard let status = try? await client.status(url), mark.engine == "\(status.cluster)",
                let members = try? await client.memberList(url)
            else { continue }
            if members.contains(where: { $0.hex == mark.member || $0.peers.contains(options.peer) })
            {
                return false
            }
            isKnown = true
        }
        return isKnown
    }

    /// The refusal if the member with this node's address runs elsewhere; nil otherwise.
    private func misplaced(
        _ own: EtcdMember, _ command: Command, _ bindings: [UInt64: EtcdBinding]
    ) -> CommandOutcome? {
        if own.name.isEmpty || own.name == command.node.text { return nil }
        if bindings[own.id]?.store == command.store { return nil }
        return .failed(
            .failed,
            "--etcd-peer \(options.peer) is the address of \(EtcdOwner.title(own)), not of "
                + "\(command.node); correct it")
    }

    private func bringUp(
        _ work: Work, _ own: EtcdMember, _ members: [EtcdMember],
        _ bindings: [UInt64: EtcdBinding], _ hooks: any ServerControl
    ) async -> CommandOutcome {
        let variables = startVariables(of: own, beside: members, bindings)
        let outcome = await hooks.with(variables).carryOutHere(work) { _ in }
        guard case .succeeded = outcome else { return outcome }
        let end = now + options.startLimit
        while now < end, !Task.isCancelled {
            // Not ready yet: asked again.
            if let status = try? await client.statusOfAny(options.endpoint) {
                if status.member == own.id { return .succeeded(detail: "member \(own.hex)") }
                return .failed(
                    .failed, retryable: false,
                    "etcd runs as \(String(status.member, radix: 16)), not as \(own.hex)")
            }
            // The loop ends if the task was cancelled.
            try? await Task.sleep(for: .milliseconds(200))
        }
        return .failed(.failed, "etcd was started and does not answer")
    }

    /// Whether a server listens at the URL of this node's etcd.
    func isRunning() async -> Bool {
        do throws(EtcdClient.Problem) {
            _ = try await client.statusOfAny(options.endpoint)
            return true
        } catch .unreachable {
            return false
        } catch {
            return true
        }
    }

    /// Clears data that etcd cannot start with, and binds the store to the member that starts now.
    ///
    /// etcd never starts with the data of a removed member. If the same store is added again, for
    /// example after a cancelled join, it is a new member and needs an empty directory.
    ///
    /// - Returns: why the member cannot be started; nil if it can.
    private func makeRoom(
        for own: EtcdMember, _ members: [EtcdMember], _ work: Work, _ hooks: any ServerControl
    ) async -> CommandOutcome? {
        let old = folder.mark.member
        if old == own.hex { return nil }
        if let old, members.contains(where: { $0.hex == old }) {
            return .failed(
                .preconditionFailed, "the data on this disk is of \(old), which is still a member")
        }
        do throws(LocalProblem) {
            let disk = try await disk()
            if old != nil || disk.isUnused, !disk.data.isBlank {
                let outcome = await clear(work, hooks)
                guard case .succeeded = outcome else { return outcome }
                guard try await BlockingThread.run(folder.holdsNoData) else {
                    throw LocalProblem(
                        "\(folder.path) still holds data of a removed member after prepareNode")
                }
            }
            try await BlockingThread.run { [folder] () throws(LocalProblem) in
                try folder.rebindStore(to: folder.mark.engine, as: own.hex)
            }
            return nil
        } catch {
            return .failed(.failed, error.description)
        }
    }

    /// Removes the binding of the store to the member after a start without effect, because another
    /// member may be started here.
    private func forgetUnstarted() async {
        // If that fails, the store stays bound, as after a crash.
        try? await BlockingThread.run { [folder] () throws(LocalProblem) in
            if try folder.holdsNoData() { try folder.rebindStore(to: folder.mark.engine) }
        }
    }

    /// The current members, from any server of the cluster but this one.
    ///
    /// Each answer names the client URLs of all members, which are remembered. If none of them answers,
    /// the log has the peer URLs, and the servers there know the client URLs too.
    func askNeighbours() async throws(EtcdClient.Problem) -> Neighbours {
        var last = EtcdClient.Problem.unreachable("none is known: give --etcd-other")
        // A member that runs says more about the cause than one that is gone.
        func note(_ failure: EtcdClient.Problem) {
            switch (last, failure) {
            case (.unreachable, _): last = failure
            case (_, .unreachable): break
            default: last = failure
            }
        }
        var asked: Set<String> = [options.endpoint]
        for url in client.others where asked.insert(url).inserted {
            do throws(EtcdClient.Problem) { return try await ask(url) } catch { note(error) }
        }
        for peer in await options.neighbours() where peer != options.peer && EtcdOptions.isURL(peer)
        {
            // A neighbour that is gone knows nothing.
            let found = (try? await client.clientURLs(knownAt: peer)) ?? []
            for url in found where asked.insert(url).inserted {
                do throws(EtcdClient.Problem) { return try await ask(url) } catch { note(error) }
            }
        }
        throw last
    }

    /// What the other members know, and the URL of the one that has told it.
    typealias Neighbours = (members: [EtcdMember], bindings: [UInt64: EtcdBinding], source: String)

    func ask(_ url: String) async throws(EtcdClient.Problem) -> Neighbours {
        // A member that was cut off has an old list, and another cluster has another one.
        let read = try await client.linearizableRead(url, options.prefix)
        if let engine = folder.mark.engine, engine != "\(read.cluster)" {
            throw .garbled(
                "\(url) is of the cluster \(String(read.cluster, radix: 16)), not of "
                    + EtcdDisk.hex(ofCluster: engine))
        }
        let list = try await client.members(url)
        guard list.source == read.member else {
            throw .garbled(
                "\(url) leads to several members: one answered the read, another the list")
        }
        // Bindings that were written before this list are known to a majority.
        let found = try await client.bindings(
            url, options.prefix, of: list.members, asMajorityHas: true)
        let others = list.members.filter { !$0.peers.contains(options.peer) }
        await remember(
            others.flatMap { [found.places[$0.id]].compactMap(\.self) + $0.clients }, url)
        return (list.members, found.byID, url)
    }

    /// - Parameter source: the URL that has answered.
    private func remember(_ urls: [String], _ source: String) async {
        let usable = urls.filter { EtcdOptions.isURL($0) && $0 != options.endpoint }
        var seen: Set<String> = [options.endpoint]
        client.others = (options.others + [source] + usable).filter { seen.insert($0).inserted }
        // Without the file, only this process of the agent remembers them.
        try? await BlockingThread.run { [folder] () throws(LocalProblem) in
            try KnownMembers(in: folder.path).store(usable.sorted())
        }
    }
}
