package import MusterModel

/// What a broker says about itself and about the quorum queues with a member on it.
package struct BrokerSight: Hashable, Sendable {
    /// Whether RabbitMQ itself adds and removes members of its queues.
    package var reconciles: Bool
    /// Whether queues can have members without a vote.
    package var hasLearners: Bool
    /// The id of the broker's member of the metadata store Khepri, which is new on a new disk. With Mnesia
    /// it is that of a file in the broker's data, 32 hexadecimal digits. Nil if there is neither.
    package var disk: String?
    /// The id of RabbitMQ's cluster; nil if there is none yet.
    package var cluster: String?
    /// All brokers of RabbitMQ's cluster.
    package var nodes: [NodeID]
    /// The others to which there is a connection.
    package var connected: [NodeID]
    /// The others that have another copy of RabbitMQ's metadata since a partition of the network.
    package var partitioned: [NodeID]
    package var records: DiskRecords
    var alarms: [ResourceAlarm] = []
    var defects: Set<Defect> = []
    package var queues: [Queue]
    /// Whether `rabbitmq-upgrade drain` has put the broker into maintenance.
    package var isInMaintenance: Bool
    /// All streams of the cluster.
    package var streams: [Stream]
    /// The classic queues of this broker.
    var classics: [ClassicQueue] = []
    var ownGroups: [OwnGroupSight] = []
    var retained: [RetainedMessages] = []
    /// Nil if the broker has not told in time.
    var software: BrokerSoftware?

    /// A fault for which RabbitMQ has no alarm.
    enum Defect: String, Sendable {
        /// A half-declared stream keeps every broker from starting.
        case startBlocker = "start_blocker"
        /// The broker runs without its Raft subsystem.
        case raftEnded = "raft_ended"
        /// The stream coordinator, which this broker leads, does not know a stream.
        case forgottenStream = "forgotten_stream"
        /// Other brokers run a stream coordinator beside the one that this broker leads.
        case secondCoordinator = "second_coordinator"
        /// Another broker has more or fewer queues in its copy of Mnesia.
        case otherQueueCount = "other_queue_count"
        /// RabbitMQ restarts brokers after a partition, whatever queues they lose.
        case autoheal
        /// The folder of a quorum queue's member is missing, so no restart brings that member back.
        case memberWithoutFiles = "member_without_files"
        /// A virtual host has stopped on this broker, which then refuses its clients.
        case virtualHostDown = "virtual_host_down"
        /// Somebody has run `rabbitmqctl suspend_listeners`.
        case listenersSuspended = "listeners_suspended"
    }

    /// A stream, whose replicas Muster does not move.
    package struct Stream: Hashable, Sendable {
        package var name: QueueName
        /// The brokers with a replica.
        package var nodes: [NodeID]
        /// How many messages its writer has had; nil if none answers, or this broker has no replica.
        package var position: UInt64?
        /// The same for each replica that runs, as its own broker says.
        package var reached: [NodeID: UInt64] = [:]
        /// The removed broker whose replica an agent has deleted; nil if there is none, or if the
        /// loss is made up.
        package var lost: NodeID?
        /// How long ago that was.
        package var lossAge = Duration.zero
        /// How many replicas it had before; 0 without a loss.
        package var replicasBeforeLoss = 0
    }

    /// The member of a queue on this broker.
    package struct Queue: Hashable, Sendable {
        package var name: QueueName
        package var state: ServerState
        package var term: Term
        package var applied: LogIndex
        /// Nil if the member does not lead.
        package var view: View?
        /// The number of members that the queue's policies or its declaration ask for; nil: none, or
        /// the member does not lead.
        package var wanted: UInt32?
        /// Whether that number is an upper limit, as the size at its declaration is.
        package var isAtMost: Bool
        /// What tells it from other queues of this name; nil before its leader's agent has seen it, or
        /// if the server is no member.
        package var incarnation: GroupIncarnation?
    }

    /// What the leader of a queue knows.
    package struct View: Hashable, Sendable {
        package var term: Term
        package var commit: LogIndex
        package var version: ConfigurationVersion
        package var permitsChange: Bool
        package var isConfirmed: Bool
        package var members: [Seat]
    }

    /// What a leader knows of a member.
    package struct Seat: Hashable, Sendable {
        package var node: NodeID
        package var role: MemberRole
        package var match: LogIndex
        /// Whether it has answered the leader's last question.
        package var hasAnswered: Bool
    }
}

extension BrokerSight {
    /// The result of `observe`.
    package init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(16)
        reconciles = try fields[0].bool()
        hasLearners = try fields[1].bool()
        disk = fields[2].isUndefined ? nil : try fields[2].string()
        cluster = fields[3].isUndefined ? nil : try fields[3].string()
        nodes = try fields[4].nodes()
        connected = try fields[5].nodes()
        partitioned = try fields[6].nodes()
        records = try DiskRecords(fields[7])
        for fault in try fields[8].elements() {
            if case .tuple = fault {
                alarms.append(try ResourceAlarm(fault))
            } else if let defect = Defect(rawValue: try fault.string()) {
                defects.insert(defect)
            }
        }
        queues = []
        for queue in try fields[9].elements() { queues.append(try Queue(queue)) }
        isInMaintenance = try fields[10].bool()
        streams = []
        for stream in try fields[11].elements() { streams.append(try Stream(stream)) }
        for queue in try fields[12].elements() { classics.append(try ClassicQueue(queue)) }
        for group in try fields[13].elements() { ownGroups.append(try OwnGroupSight(group)) }
        retained = try fields[14].elements().map(RetainedMessages.init)
        software = fields[15].isUndefined ? nil : try BrokerSoftware(fields[15])
    }
}

extension BrokerSight.Stream {
    fileprivate init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(6)
        name = try QueueName(fields[0], fields[1])
        nodes = try fields[2].nodes()
        position = fields[4].isUndefined ? nil : try fields[4].count()
        for entry in try fields[5].elements() {
            let pair = try entry.fields(2)
            reached[try pair[0].node()] = try pair[1].count()
        }
        if fields[3].isUndefined { return }
        let loss = try fields[3].fields(3)
        lost = try loss[0].node()
        lossAge = .seconds(try loss[1].count())
        replicasBeforeLoss = Int(clamping: try loss[2].count())
    }
}

extension DiskRecords {
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        self.init([])
        for entry in try term.elements() {
            let fields = try entry.fields(3)
            // Somebody else may have written a parameter with such a name.
            guard let form = Form(rawValue: try fields[0].string()),
                let store = StoreID(hex: try fields[2].string())
            else { continue }
            all.append(Record(form, try fields[1].node(), store))
        }
    }
}

extension BrokerSight.Queue {
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(9)
        name = try QueueName(fields[0], fields[1])
        if !fields[8].isUndefined {
            incarnation = GroupIncarnation(unchecked: try fields[8].string())
        }
        let role = MemberRole(fields[3])
        self.term = Term(try fields[4].count())
        applied = LogIndex(try fields[5].count())
        view = fields[6] == .atom("none") ? nil : try BrokerSight.View(fields[6])
        let size = try fields[7].fields(2)
        let wanted = try size[0].count()
        isAtMost = try size[1].bool()
        self.wanted = wanted == 0 ? nil : UInt32(clamping: wanted)
        switch try fields[2].string() {
        // Without a view, it has just lost the leadership.
        case "leader": state = view == nil ? .follower : .leader
        case "candidate", "pre_vote": state = .candidate
        case "noproc", "terminating_leader", "terminating_follower", "delete_and_terminate":
            state = .stopped
        default: state = role == .voter ? .follower : .learner
        }
    }
}

extension BrokerSight.View {
    init(_ view: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try view.fields(7)
        term = Term(try fields[0].count())
        commit = LogIndex(try fields[1].count())
        version = ConfigurationVersion(
            term: Term(try fields[3].count()), index: LogIndex(try fields[2].count()))
        permitsChange = try fields[4].bool()
        isConfirmed = try fields[5].bool()
        members = []
        for seat in try fields[6].elements() {
            let parts = try seat.fields(4)
            members.append(
                BrokerSight.Seat(
                    node: try parts[0].node(), role: MemberRole(parts[1]),
                    match: LogIndex(try parts[2].count()), hasAnswered: try parts[3].bool()))
        }
        members.sort { $0.node < $1.node }
    }
}

extension MemberRole {
    /// All but `voter` are learners: `non_voter`, `promotable`.
    fileprivate init(_ membership: ErlangTerm) {
        self = membership == .atom("voter") ? .voter : .learner
    }
}

extension ErlangTerm {
    func node() throws(Mismatch) -> NodeID { NodeID(unchecked: try string()) }

    func nodes() throws(Mismatch) -> [NodeID] {
        var nodes: [NodeID] = []
        for element in try elements() { nodes.append(try element.node()) }
        return nodes
    }
}
