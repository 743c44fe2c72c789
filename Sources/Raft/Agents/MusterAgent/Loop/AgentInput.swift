package import MusterLog
package import MusterModel
package import MusterRuntime
package import MusterWire

/// Something that has happened outside `AgentLoop`, and that its driver passes in.
package enum AgentInput: Sendable {
    /// A command was read. It may be for another agent.
    case command(CommandRecord)
    /// The record of any node was read from the topic `members`.
    case member(MemberRecord)
    /// The record with this key was deleted from the topic `members`, because its node is forgotten.
    case memberDeleted(key: [UInt8])
    /// A record that the loop asked to append was written.
    case appended(token: UInt64, at: Timestamp)
    /// An append has failed, or its result is unknown. The record may still reach the log.
    case appendFailed(token: UInt64, LogError)
    /// A note is durable in the local journal.
    case noted(token: UInt64)
    /// A note was not written: there is no space, or the disk fails.
    case noteFailed(token: UInt64, reason: String)
    case observed(NodeObservation)
    case notObserved(NodeProblem)
    /// The executor has ended `AgentEffect.repair`. The next observation shows the result.
    case repairEnded
    /// The result of `AgentEffect.answer`.
    case answered(StopAnswer.Machine, EngineCheck?)
    /// The disk has another store than the one that was announced.
    case diskReplaced(reason: String)
    case progress(CommandID, CopyProgress)
    /// The result of a command that the loop asked to carry out.
    case finished(CommandID, CommandOutcome)
    /// The disk has a new store, as requested by `renewStore`.
    case storeRenewed(CommandID, NodeIdentity)
    /// `renewStore` has left the store unchanged, because the disk may still contain data.
    case storeKept(CommandID, reason: String)
    /// A message of the node's own service. It is published after the announcement.
    case said(Fact)
    case failed(AgentError)
    /// Shut down gracefully. With `leave`, the node first asks to be removed from the cluster.
    case stop(leave: Bool, reason: String)
}

extension AgentInput {
    /// The content of a record of the topics `commands` and `members`; nil for an empty command.
    package init?(_ record: LogRecord, _ reader: CloudEventReader) throws(JSONReadError) {
        guard record.value != nil else {
            guard record.position.partition.topic == .members, let key = record.key else {
                return nil
            }
            self = .memberDeleted(key: key)
            return
        }
        if record.position.partition.topic == .commands {
            self = .command(
                try CommandRecord(headers: record.headers, value: record.value, reader: reader))
        } else {
            self = .member(
                try MemberRecord(headers: record.headers, value: record.value, reader: reader))
        }
    }
}

/// What the caller of the loop has to do, in order.
package enum AgentEffect: Sendable {
    /// Append the message once, and report the result.
    case append(token: UInt64, InputMessage, causation: String?)
    /// Write the note to the local journal, make it durable, and report this.
    case note(token: UInt64, AgentNote)
    /// Let the executor carry out the command, and report the result.
    case carryOut(Work)
    /// Observe the node's servers, and report the result.
    case observe
    /// Let the executor make these repairs, and report their end.
    case repair([NodeProblem])
    /// Find out whether the machine is shutting down, run the engine's own stop check if the
    /// question asks for that, and report both results.
    case answer(StopQuestion)
    /// Durably give the disk a new store if it contains no data, and report the result.
    case renewStore(CommandID)
    /// Write a line to the agent's own log.
    case say(LogLevel, String)
    /// Record on the disk that the store now belongs to the engine cluster with this id. The
    /// manager has accepted the data of that engine cluster.
    case rebindStore(String)
    /// The agent cannot continue without a person.
    case halt(AgentError)
    /// All messages are published, and the loop has ended.
    case ended
}

/// A command with everything that the executor needs.
package struct Work: Hashable, Sendable {
    package var cluster: ClusterID
    package var id: CommandID
    package var command: Command
    /// The address of the member in the command; nil if it is unknown.
    package var address: String?
    /// The addresses of the group's members, as far as they are known.
    package var members = SortedMap<NodeID, String>()
    /// The engine's id of the member in the command; nil if it is unknown.
    package var memberID: String?
    /// For an engine without configuration versions (see `ViewNumbering`): the members at the
    /// version that the command requires; nil if the members have changed since.
    package var requiredMembers: [Member]?
    /// Whether the disk may have writes that its groups lack, as after a forced recovery of another member.
    /// Data that is moved aside is then never deleted.
    package var keepsOldData = false

    package init(cluster: ClusterID, id: CommandID, command: Command, address: String?) {
        self.cluster = cluster
        self.id = id
        self.command = command
        self.address = address
    }
}
