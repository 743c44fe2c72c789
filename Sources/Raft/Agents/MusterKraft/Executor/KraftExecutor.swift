package import MusterAgent
package import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Observes and controls one of Kafka's controllers (KRaft).
///
/// The agent knows its controller by the disk: its number and the id of the directory are in
/// `meta.properties`. The server at the address has to confirm the number. All else comes from the
/// leader of the controllers, which lists each replica with its number and its directory.
package final class KraftExecutor: Executor {
    let options: KraftOptions
    let folder: NodeFolder
    let hooks: HookExecutor?
    let client: KraftClient
    let routes: KraftRoutes
    let memory = Mutex(KraftMemory())

    /// - Parameters:
    ///   - folder: Kafka's directory `metadata.log.dir`.
    ///   - hooks: starts, stops and formats the controller on this machine; nil if the agent cannot
    ///     do this.
    package init(options: KraftOptions, folder: NodeFolder, hooks: HookExecutor?) {
        self.options = options
        self.folder = folder
        self.hooks = hooks
        client = KraftClient(security: options.security, limit: options.limit)
        routes = KraftRoutes(security: options.security)
    }

    /// As `Executor` has it.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        let mark = folder.mark
        guard let disk = try disk(of: mark) else { return try unformatted(mark) }
        let unstamped = await write { [folder] () throws(LocalProblem) in
            try folder.stamp(KraftDisk.log(in: folder.path), as: mark)
        }
        var seen = try await observe(disk)
        seen.problems += unstamped
        let leads = seen.groups.contains { $0.state == .leader }
        if !leads, let problem = await ownVoteProblem(disk) { seen.problems.append(problem) }
        seen.copiesOutliveRemoval = true
        if options.broker == nil { seen.protected = [] }
        guard seen.groups.contains(where: { $0.state != .stopped }) else { return seen }
        seen.serverStart = await ListeningSocket.identity(
            host: options.controller.host, port: options.controller.port)
        // A broker that is cut off from the controllers knows less than the others.
        if seen.groups.contains(where: { $0.leader != nil }) {
            await broker(on: disk)?.addPartitions(to: &seen)
        }
        return seen
    }

    /// As `Executor` has it. Kafka has a rule only for partitions. No command harms them, because
    /// Muster never stops or clears a broker.
    package func check(_ outage: PlannedOutage) async -> EngineCheck {
        // The observation reports a disk that cannot be read.
        guard outage.isRestart, let disk = try? disk() else { return .notOffered }
        let silence = "the controller at \(options.controller) does not answer"
        let sight: KraftSight
        do throws(KafkaProblem) {
            sight = try await look(disk)
        } catch .absent {
            return .unavailable(silence)
        } catch .silent {
            return await resultOfUnansweredCheck(silence)
        } catch {
            return .refused("the controller cannot be asked: \(error)")
        }
        guard sight.server.isBroker else { return .notOffered }
        guard let quorum = sight.quorum else {
            return .unavailable("the server reaches no leader of the controllers")
        }
        return await broker(on: disk)?.checkRestart(in: quorum)
            ?? .refused(
                "the server is also a broker, and its partitions are not known; give its agent "
                    + "--kafka-broker")
    }

    private func broker(on disk: KraftDisk) -> KraftBroker? {
        options.broker.map { KraftBroker(address: $0, client: client, disk: disk) }
    }

    private func observe(_ disk: KraftDisk) async throws(ExecutorProblem) -> NodeObservation {
        let sight: KraftSight
        do throws(KafkaProblem) {
            sight = try await look(disk)
        } catch {
            return try unseen(disk, error)
        }
        let faults = await faults(disk, sight)
        let roster = try await roster()
        var problems = problems(faults, disk, sight, roster) + sight.problems(of: disk.seat)
        problems += await write { [folder] () throws(LocalProblem) in
            try KraftDisk.note(isBroker: sight.server.isBroker, in: folder.path)
        }
        guard let quorum = sight.quorum else { return lastKnown(disk, .candidate, problems) }
        if roster.isSeparate(quorum) { problems.append(separation) }
        var seen = memory.withLock { memory in
            memory.note(quorum)
            return observation(disk, quorum, &memory, roster, unreachable: Set(faults.keys))
        }
        seen.problems = problems
        if quorum.leader != disk.id {
            seen.unreached = faults.keys.filter { $0 != disk.id }.sorted().map(KraftSeat.node(of:))
        }
        return seen
    }

    /// The manager names a stray server, and only the agent knows which files have to go.
    private var separation: NodeProblem {
        NodeProblem(
            .other, kind: "separateQuorum", group: KraftOptions.group,
            "the controller has a quorum of its own, as after a format with --standalone",
            advice: "to join the others, stop it, move only \(KraftDisk.log(in: folder.path)) out "
                + "of its directory, and start it")
    }

    /// Writes a note about the disk. The controller can be observed without it.
    private func write(
        _ body: @escaping @Sendable () throws(LocalProblem) -> Void
    ) async -> [NodeProblem] {
        do throws(LocalProblem) {
            try await BlockingThread.run(body)
            return []
        } catch {
            return [
                NodeProblem(
                    .other, kind: "diskUnmarked",
                    "the agent cannot mark the controller's disk: \(error)")
            ]
        }
    }

    private func observation(
        _ disk: KraftDisk, _ quorum: KraftQuorum, _ memory: inout KraftMemory,
        _ roster: KraftRoster, unreachable: Set<Int32>
    ) -> NodeObservation {
        let own = (quorum.voters + quorum.observers).first { $0.seat == disk.seat }
        // Kafka takes a new disk with the id of a lost one for the voter. For Muster it is none.
        let role = memory.members(quorum, among: roster).first {
            $0.node == disk.node && $0.store == roster.own.store
        }?.role
        let isLeader = quorum.leader == disk.id && quorum.voters.contains { $0.seat == disk.seat }
        let applied = own.flatMap { $0.end < 0 ? nil : LogIndex(UInt64($0.end)) }
        let report = GroupReport(
            group: KraftOptions.group,
            state: isLeader
                ? .leader : role == .voter ? .follower : own != nil ? .learner : .candidate,
            term: Term(UInt64(max(0, quorum.epoch))), leader: KraftSeat.node(of: quorum.leader),
            applied: applied,
            view: isLeader ? memory.report(quorum, among: roster, unreachable: unreachable) : nil)
        let entry = NodeGroup(
            group: KraftOptions.group, capabilities: KraftOptions.capabilities, applied: applied)
        // Kafka gives a vote only to controllers that were added. So the data of one without a vote
        // is no danger, and it can join with it.
        return NodeObservation(
            blank: role != .voter, engine: engine(disk), list: role == nil ? [] : [entry],
            groups: [report], member: role == .voter ? "\(disk.directory)" : nil)
    }

    // MARK: Asking

    /// The disk of this node. It was formatted, and may have been cleared since.
    func disk() throws(ExecutorProblem) -> KraftDisk {
        guard let disk = try disk(of: folder.mark) else { throw .blocked(formatMissing) }
        return disk
    }

    /// Nil if the directory is not formatted.
    private func disk(of mark: NodeFolder.Mark) throws(ExecutorProblem) -> KraftDisk? {
        let (path, identity) = (folder.path, mark.identity)
        let (disk, isKept): (KraftDisk?, Bool)
        do throws(LocalProblem) {
            let formatted = try KraftDisk(in: path)
            disk = try formatted == nil ? KraftDisk(clearedIn: path, of: identity.store) : formatted
            isKept = try KraftStore.isKept(in: path, mark)
        } catch {
            throw .unavailable(error.description)
        }
        if let disk, disk.node != identity.node {
            throw .foreign("\(path) is of \(disk.node), not of \(identity.node)")
        }
        guard isKept else {
            throw .replaced("\(path) was emptied or formatted, so it is another disk")
        }
        return disk
    }

    /// The nodes that Muster has now.
    func roster() async throws(ExecutorProblem) -> KraftRoster {
        do {
            return KraftRoster(records: try await options.roster(), own: folder.mark.identity)
        } catch {
            throw .unavailable("the members view of the log cannot be read: \(error)")
        }
    }

    /// Asks the node's own controller, and the leader if that is another one.
    func look(_ disk: KraftDisk) async throws(KafkaProblem) -> KraftSight {
        var sight = try await client.ask(options.controller) {
            connection throws(KafkaProblem) -> KraftSight in
            let controllers = try connection.controllers()
            guard controllers.cluster == disk.cluster else {
                throw .refused(
                    .wrongServer,
                    "it belongs to the Kafka cluster \(controllers.cluster), and the disk of this "
                        + "node to \(disk.cluster); correct --kafka-controller")
            }
            let server = try KraftServer(disk.id, asking: connection)
            if server.isStatic { throw .refused(.versionRefused, KafkaError.staticQuorum) }
            let isLeader = controllers.leader == disk.id
            return KraftSight(
                server: server, controllers: controllers,
                quorum: isLeader ? try Self.quorum(connection) : nil)
        }
        if sight.quorum == nil, let leader = sight.controllers.leader, leader != disk.id,
            let address = sight.controllers.address(of: leader)
        {
            do throws(KafkaProblem) {
                sight.quorum = try await client.ask(address, Self.quorum)
            } catch .absent, .silent {
                // It has just failed. The others will elect another one.
            }
        }
        // Kafka 3.9 accepts the upgrade of a static quorum, but its voters still have no disks.
        if sight.quorum?.voters.allSatisfy({ $0.seat.directory == StoreID(high: 0, low: 0) })
            == true
        {
            throw .refused(.versionRefused, KafkaError.staticQuorum)
        }
        return sight
    }

    /// The leader's view; nil if this controller does not lead any more.
    private static func quorum(
        _ connection: KafkaConnection
    ) throws(KafkaProblem) -> KraftQuorum? {
        do throws(KafkaProblem) {
            return try connection.quorum()
        } catch .notLeader {
            return nil
        }
    }

    // MARK: Without an answer

    /// The observation of a lost disk. A node that has never had one is not announced.
    private func unformatted(_ mark: NodeFolder.Mark) throws(ExecutorProblem) -> NodeObservation {
        if KraftStore.isFirst(mark.identity.store) { throw .blocked(formatMissing) }
        return NodeObservation(blank: true, problems: [formatMissing])
    }

    private var formatMissing: NodeProblem {
        NodeProblem(
            .unobserved, kind: "unformatted", about: [folder.path],
            "\(folder.path) is not formatted",
            advice: "mount its volume, or run kafka-storage.sh format with --no-initial-controllers"
        )
    }

    /// The observation if the node's controller or the leader cannot be asked.
    private func unseen(
        _ disk: KraftDisk, _ failure: KafkaProblem
    ) throws(ExecutorProblem) -> NodeObservation {
        let group = KraftOptions.group
        switch failure {
        case .absent:
            let text = "no controller listens at \(options.controller)"
            return lastKnown(
                disk, .stopped,
                [
                    NodeProblem(
                        .serverDown, kind: "serverAbsent", group: group, text,
                        advice: "start the controller")
                ])
        case .silent(let text):
            let problem = NodeProblem(
                .serverSilent, kind: "serverSilent", group: group, "the controller at \(text)")
            return lastKnown(disk, nil, [problem])
        case .refused(let code, let text):
            throw .blocked(NodeProblem(code, kind: "callRefused", group: group, text))
        case .failed, .unknown, .notLeader:
            throw .blocked(
                NodeProblem(
                    .unobserved, kind: "observationFailed", group: group,
                    "the controller cannot be observed: \(failure)"))
        }
    }

    /// What the disk says while nobody can be asked. A disk that voted still does.
    private func lastKnown(
        _ disk: KraftDisk, _ state: ServerState?, _ problems: [NodeProblem]
    ) -> NodeObservation {
        let hasVoted = folder.mark.member != nil
        let entry = NodeGroup(
            group: KraftOptions.group, capabilities: KraftOptions.capabilities, applied: nil)
        let report = state.map {
            GroupReport(
                group: KraftOptions.group, state: $0, term: Term(0), leader: nil, applied: nil,
                view: nil)
        }
        return NodeObservation(
            blank: !hasVoted, engine: engine(disk), list: hasVoted ? [entry] : [],
            groups: report.map { [$0] } ?? [], problems: problems)
    }

    private func engine(_ disk: KraftDisk) -> EngineIdentity {
        EngineIdentity(cluster: disk.cluster, recoveryEpoch: 0)
    }
}
