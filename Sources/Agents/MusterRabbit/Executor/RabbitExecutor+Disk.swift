internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

// Which disk the broker has, and on which one its members of queues are.
//
// All agents must report one version of a queue's members alike, and they take the disks from the records.
// So the record of a broker stays as it is while any queue has a member on that broker.

extension RabbitExecutor {
    /// Notices a broker that was reset while the agent's files stayed. Its queues may have their messages
    /// again before the agent looks. Only the kind of the id changes when RabbitMQ moves from Mnesia to
    /// Khepri.
    func checkDisk(_ sight: BrokerSight) throws(ExecutorProblem) {
        let mark = folder.mark
        if renewed.withLock({ $0 != mark.identity }) {
            guard let known = mark.member, let disk = sight.disk, disk != known else { return }
            do throws(LocalProblem) {
                let isMoved = (StoreID(hex: known) == nil) != (StoreID(hex: disk) == nil)
                if isMoved, sight.queues.contains(where: { $0.applied > LogIndex(0) }) {
                    return try folder.rebindStore(to: mark.engine, as: disk)
                }
                let new = try folder.renew()
                renewed.withLock { $0 = new }
            } catch {
                throw Self.problemOfFiles(error)
            }
        }
        throw .replaced("the data of the broker was reset")
    }

    /// Remembers that the data of the node is in the broker's folder, so that its loss is noticed.
    func noteData() async throws(ExecutorProblem) {
        let mark = folder.mark
        guard mark.engine != nil, !mark.hasData else { return }
        do throws(LocalProblem) {
            try await BlockingThread.run { [folder] () throws(LocalProblem) in
                if try folder.serverData().proved.isEmpty { return }
                var new = mark
                new.hasData = true
                try folder.correct(mark, to: new)
            }
        } catch {
            throw Self.problemOfFiles(error)
        }
    }

    private static func problemOfFiles(_ error: LocalProblem) -> ExecutorProblem {
        .blocked(
            NodeProblem(
                .unobserved, kind: "filesUnusable", error.description,
                advice: "check that the disk has space, and that the agent may read and write there"
            ))
    }

    /// Notices that the folder of a stopped broker was emptied, while the agent's files stayed.
    func checkData() async throws(ExecutorProblem) {
        let mark = folder.mark
        guard await holdsNoData else { return startWithFiles.withLock { $0 = mark.identity } }
        guard mark.hasData || startWithFiles.withLock({ $0 == mark.identity }) else { return }
        throw .replaced("the folder of the broker does not contain its data any more")
    }

    /// Why the broker must not join a cluster; nil if its folder has no files of others.
    func problemOfStrangers() async -> NodeProblem? {
        let found: [String]
        do throws(LocalProblem) {
            found = try await BlockingThread.run(options.disk.strangers)
        } catch {
            return NodeProblem(
                .other, kind: "folderUnreadable",
                "the folder of the broker cannot be read: \(error)",
                advice: "check the disk, and run the agent as the user of the broker")
        }
        if found.isEmpty { return nil }
        return NodeProblem(
            .other, kind: "strangeFiles", about: found,
            "RabbitMQ empties the broker's folder when it joins the cluster",
            advice: "move these files to another place: \(found.prefix(4).joined(separator: ", "))")
    }

    func problemsOfFolder() async -> [NodeProblem] {
        guard await BlockingThread.run({ [options] in options.disk.isShared }) else { return [] }
        return [
            NodeProblem(
                .other, kind: "folderShared", about: [folder.path],
                "the agent has its files in the broker's folder \(folder.path), which RabbitMQ "
                    + "empties when it is reset or joins a cluster",
                advice:
                    "stop the agent, move muster-node and muster-journal into the folder above, "
                    + "let the agent write there, and start it")
        ]
    }

    /// Records this disk in RabbitMQ. Members that were on another disk are not on this one, whatever
    /// the broker has made of them, so they have to leave their queues first.
    ///
    /// - Returns: the disk on which each broker has its members.
    func recordDisk(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) async -> SortedMap<NodeID, StoreID> {
        let (own, store) = (options.node, folder.mark.identity.store)
        var disks = disks(sight, roster)
        var isNew = false
        if let known = disks[own] {
            // Without a majority, RabbitMQ takes long to refuse a write that can wait.
            if known == store, !sight.hasMajority(seenBy: own) { return disks }
            isNew = known != store && !isRecordFromBackup(sight, roster)
        }
        if isNew, !sight.queues.isEmpty { return disks }
        let edits = edits(sight, roster)
        do throws(ErlangProblem) {
            if isNew {
                guard try await client.record(edits, forNewDiskOf: own) else { return disks }
            } else if !edits.isEmpty {
                try await client.record(edits)
            }
            disks[own] = store
        } catch {
            // The next observation tries again.
        }
        return disks
    }

    /// The disk on which each broker has its members. If the record of this broker is missing, the disk
    /// that Muster knows of its members counts.
    func disks(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) -> SortedMap<NodeID, StoreID> {
        var disks = sight.records.disks { roster[$0]?.store }
        if disks[options.node] == nil, let known = roster[options.node], known.hasQueue {
            let store = known.groups.lazy.compactMap(\.store).first ?? known.store
            if store != folder.mark.identity.store { disks[options.node] = store }
        }
        return disks
    }

    /// The brokers whose members were on another disk than their present one.
    func brokersOnNewDisks(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) -> [NodeID] {
        disks(sight, roster).filter { roster[$0.key]?.store != $0.value }.map(\.key)
    }

    /// What has to be written so that all agents know this disk.
    func edits(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) -> [DiskRecords.Edit] {
        // A broker that is reset leaves RabbitMQ's cluster for a while, and stays in its queues.
        let staying = roster.filter { $0.value.membership != .removed }.map(\.key)
        return sight.records.edits(
            recording: folder.mark.identity.store, of: options.node, among: sight.nodes + staying
        ) { roster[$0]?.store }
    }

    /// Whether a record that names another disk must have come from a backup. A store is bound to the
    /// broker's data only when it is the recorded one.
    private func isRecordFromBackup(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) -> Bool {
        let (own, mark) = (options.node, folder.mark)
        return !sight.records.isUpgraded(own) && mark.member != nil && mark.member == sight.disk
            && roster[own]?.store == mark.identity.store && roster[own]?.refusal == nil
    }

    /// Whether no broker has used the disk yet.
    var isBlank: Bool {
        get async {
            if folder.mark.engine != nil { return false }
            return await holdsNoData
        }
    }

    /// Whether the disk is empty now.
    var holdsNoData: Bool {
        get async {
            // What cannot be read may be data.
            (try? await BlockingThread.run(folder.holdsNoData)) ?? false
        }
    }
}
