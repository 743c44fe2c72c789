internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

// What the folder of the broker holds, and whether it is still the same disk.

extension RabbitExecutor {
    /// Notices a broker that was reset while the agent's files stayed. Its queues may have their messages
    /// again before the agent looks. Only the kind of the id changes when RabbitMQ moves from Mnesia to
    /// Khepri.
    func checkDisk(_ sight: BrokerSight) throws(ExecutorProblem) {
        let mark = folder.mark
        if memory.withLock({ $0.renewed != mark.identity }) {
            guard let known = mark.member, let disk = sight.disk, disk != known else { return }
            do throws(LocalProblem) {
                let isMoved = (StoreID(hex: known) == nil) != (StoreID(hex: disk) == nil)
                if isMoved, sight.queues.contains(where: { $0.applied > LogIndex(0) }) {
                    return try folder.rebindStore(to: mark.engine, as: disk)
                }
                let new = try folder.renew()
                memory.withLock { $0.renewed = new }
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
        guard await holdsNoData else {
            return memory.withLock { $0.startWithFiles = mark.identity }
        }
        guard mark.hasData || memory.withLock({ $0.startWithFiles == mark.identity }) else {
            return
        }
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
