internal import MusterAgent
internal import MusterModel
internal import MusterRuntime

// What an agent says of its node while the server gives no answer, and what happens to old data.

extension EtcdExecutor {
    /// The observation if no server listens: an empty disk, or a stopped member.
    func observeStopped() async throws(ExecutorProblem) -> NodeObservation {
        var seen = try await observe()
        if seen.member == nil, let problem = await problemOfServerAtOtherURL() {
            return lastKnown(nil, problem)
        }
        if !seen.blank, await isUseless() {
            seen = NodeObservation(blank: true)
            seen.remarks = [
                "no etcd answers at \(options.endpoint), and the disk has no data of a member: the "
                    + "node can be added"
            ]
        }
        if !seen.blank, let problem = await problemOfReaddedMember() {
            seen.problems.append(problem)
        }
        seen.isBasedOnDiskFiles = true
        // The next start may have other settings than the last one.
        seen.settings = seen.settings ?? []
        return seen
    }

    /// A running server locks its log, so the disk shows it even if nothing listens at the URL.
    private func problemOfServerAtOtherURL() async -> NodeProblem? {
        guard let owner = folder.mark.owner else { return nil }
        let data = await BlockingThread.run { [folder] in EtcdData(in: folder.path) }
        guard data.runningOwners.contains(owner) else { return nil }
        return NodeProblem(
            .unobserved, kind: "serverAtOtherURL", about: [options.endpoint], group: options.group,
            "etcd runs on this node's data, but does not listen at \(options.endpoint)",
            advice:
                "check etcd's --listen-client-urls, because clients cannot reach it there either; "
                + "only if they were changed on purpose, correct --etcd of this agent")
    }

    private func problemOfReaddedMember() async -> NodeProblem? {
        // Nothing is advised about data that cannot be read, or that may belong to another server.
        guard let disk = try? await disk(), let owner = disk.owner?.member, let place = disk.place,
            disk.data.doubts.isEmpty
        else { return nil }
        readdition.checkIfDue(dataOf: owner, peer: options.peer) {
            // Without a confirmed list, nothing is advised either.
            guard let asked = try? await self.askNeighbours() else { return nil }
            // Muster itself makes room for a member that it has added.
            return asked.members.filter { $0.id == owner || asked.bindings[$0.id] == nil }
        }
        return readdition.problem(
            withDataOf: owner, in: "\(folder.path)/\(place.member)", group: options.group)
    }

    /// Whether the disk has no data that the member could continue with: it was emptied or replaced,
    /// or etcd was started on an empty disk.
    private func isUseless() async -> Bool {
        let mark = folder.mark
        return await BlockingThread.run { [folder] in
            // Without `hasData`, the data of the member is in another place.
            if mark.member != nil && !mark.hasData { return false }
            // What cannot be read may be data.
            guard let disk = try? EtcdDisk(in: folder.path, of: mark) else { return false }
            return disk.data.isBlank || disk.isUnused
        }
    }

    /// What the disk has of the node's etcd.
    func disk() async throws(LocalProblem) -> EtcdDisk {
        try await BlockingThread.run { [folder] () throws(LocalProblem) in
            try EtcdDisk(in: folder.path, of: folder.mark)
        }
    }

    /// The hooks, with etcd's data directory in `MUSTER_ETCD_DATA_DIR`; nil if there are none.
    func localHooks() async -> (any ServerControl)? {
        // If the directory cannot be read, the hook fails with a better message.
        let path = (try? await disk())?.directory(in: folder.path) ?? folder.path
        return hooks?.with(["MUSTER_ETCD_DATA_DIR=" + path])
    }

    /// Takes the data of the node's etcd away. The server's next start uses the same directory.
    func clear(_ work: Work, _ hooks: any ServerControl) async -> CommandOutcome {
        do throws(LocalProblem) {
            try await BlockingThread.run { [folder] () throws(LocalProblem) in
                try EtcdDisk(in: folder.path, of: folder.mark).place?.note(in: folder.path)
            }
        } catch {
            return .failed(.failed, "the data cannot be cleared: \(error)")
        }
        return await hooks.clear(folder, work) { await isRunning() }
    }
}
