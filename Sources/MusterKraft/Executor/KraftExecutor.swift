package import MusterAgent
internal import MusterModel
internal import MusterWire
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
    }

    /// As `Executor` has it.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        let disk = try disk()
        let sight: KraftSight
        do throws(KafkaProblem) {
            sight = try await look(disk)
        } catch {
            return try unseen(disk, error)
        }
        guard let quorum = sight.quorum else { return lastKnown(disk, .candidate, []) }
        let roster = try await roster()
        var seen = memory.withLock { memory in
            memory.note(quorum)
            return observation(disk, quorum, &memory, among: roster)
        }
        seen.problems = sight.problems(of: disk.seat)
        return seen
    }

    private func observation(
        _ disk: KraftDisk, _ quorum: KraftQuorum, _ memory: inout KraftMemory,
        among roster: SortedMap<NodeID, MemberRecord>
    ) -> NodeObservation {
        let voter = quorum.voters.first { $0.seat == disk.seat }
        let own = voter ?? quorum.observers.first { $0.seat == disk.seat }
        let isLearner = memory.learners(quorum, among: roster).contains { $0.seat == disk.seat }
        let isLeader = voter != nil && quorum.leader == disk.id
        let applied = own.flatMap { $0.end < 0 ? nil : LogIndex(UInt64($0.end)) }
        let report = GroupReport(
            group: KraftOptions.group,
            state: isLeader
                ? .leader : voter != nil ? .follower : own != nil ? .learner : .candidate,
            term: Term(UInt64(max(0, quorum.epoch))), leader: KraftSeat.node(of: quorum.leader),
            applied: applied, view: isLeader ? memory.report(quorum, among: roster) : nil)
        let entry = NodeGroup(
            group: KraftOptions.group, capabilities: KraftOptions.capabilities, applied: applied)
        // Kafka gives a vote only to controllers that were added. So the data of one without a vote
        // is no danger, and it can join with it.
        return NodeObservation(
            blank: voter == nil, engine: engine(disk),
            list: voter != nil || isLearner ? [entry] : [], groups: [report],
            member: voter.map { "\($0.seat.directory)" })
    }

    // MARK: Asking

    /// The disk of this node. It was formatted, and may have been cleared since.
    func disk() throws(ExecutorProblem) -> KraftDisk {
        let identity = folder.mark.identity
        var found: KraftDisk?
        do throws(LocalProblem) {
            found = try KraftDisk(in: folder.path)
            if found == nil {
                found = try KraftDisk(clearedIn: folder.path, of: identity.store)
            }
        } catch {
            throw .unavailable(error.description)
        }
        guard let disk = found else {
            throw .unavailable(
                "\(folder.path) is not formatted; run kafka-storage.sh format with "
                    + "--no-initial-controllers")
        }
        guard disk.node == identity.node else {
            throw .foreign("\(folder.path) is of \(disk.node), not of \(identity.node)")
        }
        guard disk.directory == identity.store else {
            throw .replaced("\(folder.path) was formatted, so it is another disk")
        }
        return disk
    }

    /// The nodes that Muster has now.
    func roster() async throws(ExecutorProblem) -> SortedMap<NodeID, MemberRecord> {
        do {
            return try await options.roster()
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
            if connection.abilities.quorumLevel == 0 {
                throw .refused(.versionRefused, KafkaError.staticQuorum)
            }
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
                [NodeProblem(.serverDown, group: group, text, advice: "start the controller")])
        case .silent(let text):
            let problem = NodeProblem(.serverSilent, group: group, "the controller at \(text)")
            return lastKnown(disk, nil, [problem])
        case .refused(let code, let text): throw .blocked(NodeProblem(code, group: group, text))
        case .failed, .unknown, .notLeader:
            throw .blocked(
                NodeProblem(
                    .unobserved, group: group, "the controller cannot be observed: \(failure)"))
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
