import MusterCore
import MusterJournal
import MusterList
import MusterLog
import MusterManager
import MusterModel
import MusterState
import MusterTesting
import MusterWire
import Testing

/// A cluster with a list of members, as its services and its operator see it. The removal delay is a minute.
struct ListWorld {
    static let cluster = ClusterID(unchecked: "orders")

    var manager = SingleManager()
    private var messageCount = 0

    /// Nobody has configured the cluster.
    static var unconfigured: ListWorld { ListWorld(manager: SingleManager()) }

    private init(manager: SingleManager) { self.manager = manager }

    init(members: [String] = [], _ change: (inout PolicyPatch) -> Void = { _ in }) async throws {
        var patch = PolicyPatch.choosingMemberList
        patch.removalDelay = .seconds(60)
        change(&patch)
        try #require(await ask(.configure(patch)) == nil)
        for name in members {
            try await send(.nodeUp, name)
            if source(of: name) != nil { try await send(.synced, name) }
        }
        try #require(self.members == members)
    }

    // MARK: What happens

    mutating func append(
        _ content: InputMessage.Content, to cluster: ClusterID = cluster, id: String? = nil
    ) {
        messageCount += 1
        manager.append(
            InputMessage(cluster, content).outgoing(
                EventOrigin(id: id ?? "e\(messageCount)", source: "/test")))
    }

    mutating func send(
        _ kind: LifecycleEvent.Kind, _ names: String..., id: String? = nil,
        with change: (inout LifecycleEvent) -> Void = { _ in }
    ) async throws {
        for name in names {
            var event = LifecycleEvent(kind, of: name.node)
            change(&event)
            append(.fact(.lifecycle(event)), id: id)
            try await settle()
        }
    }

    /// - Returns: why the request is refused; nil if it is not.
    @discardableResult
    mutating func ask(_ action: Request.Action, _ overrides: Request.Override...) async throws
        -> Refusal.Code?
    {
        let request = Request.ofOperator("r\(messageCount)", action, overrides: overrides)
        append(.request(request))
        try await settle()
        let answer = try #require(state.requests.last { $0.id == request.id })
        return if case .rejected(let refusal) = answer.outcome { refusal.code } else { nil }
    }

    /// Lets time pass, while these nodes send heartbeats.
    mutating func wait(_ seconds: Int, beating names: String...) async throws {
        let step = names.isEmpty ? seconds : min(seconds, 5)
        for _ in 0..<seconds / step {
            try await manager.pass(.seconds(step))
            for name in names {
                var heartbeat = Heartbeat(
                    identity: NodeIdentity(name.node), boot: .unknown, copies: [])
                heartbeat.isShort = true
                append(.heartbeat(heartbeat))
            }
            try await settle()
        }
    }

    mutating func settle() async throws {
        try await manager.settle()
        guard let list else { return #expect(state.checkInvariants() == []) }
        let accepted = list.answers.filter { $0.outcome == .accepted }.map(\.request)
        var indexedAnew = list
        indexedAnew.rebuildIndex()
        #expect(list.isConsistent && list.index == indexedAnew.index)
        #expect(Set(accepted) == Set(list.nodes.all.flatMap(\.requests)), "a join answers each")
    }

    // MARK: What follows

    var state: ClusterState { state(of: Self.cluster) }

    func state(of cluster: ClusterID) -> ClusterState {
        manager.loop?.reader.state(of: cluster) ?? ClusterState(id: cluster, genesis: .zero)
    }

    /// In the order of their admission.
    var members: [String] {
        state.nodes.compactMap { name, node in node.listing.memberSince.map { ($0, name.text) } }
            .sorted(by: <).map(\.1)
    }

    func source(of name: String) -> String? { state.nodes[name.node]?.listing.source?.text }

    func refusal(of name: String) -> Refusal.Code? {
        (state.nodes[name.node]?.removal?.blocked ?? state.refusalStillInEffect(of: name.node))?
            .code
    }

    /// The topic `commands`, without repetitions.
    func commands() throws -> [CommandRecord] {
        var seen: Set<CommandID> = []
        let reader = CloudEventReader()
        return try manager.records(.commands).map {
            try CommandRecord(headers: $0.headers, value: $0.value, reader: reader)
        }
        .filter { seen.insert($0.id).inserted }
    }

    /// Such as `addMember n1 1`.
    func announcements() throws -> [String] {
        try commands().map(\.command).compactMap { command in
            command.version.map { "\(command.action.name) \(command.node) \($0)" }
        }
    }

    var list: MemberList? { manager.loop?.reader.fold(of: Self.cluster)?.list }

    /// The topic `members` after its compaction.
    func views() throws -> [MemberRecord] {
        let reader = CloudEventReader()
        let newest = Dictionary(manager.records(.members).map { ($0.key, $0) }) { $1 }
        return try newest.values.filter { $0.value != nil }.map {
            try MemberRecord(headers: $0.headers, value: $0.value, reader: reader)
        }
    }

    /// Replays the journal from its first record, and decides everything again.
    func verify() throws {
        var reader = JournalReader()
        reader.decoding.withEvents = true
        let inputs = InputReader()
        for record in manager.records(.journal) {
            var observer = JournalReader.Observer()
            observer.before = { before, decision in
                #expect(
                    DecisionCheck(decision, on: before, at: record.position, inputs).findings
                        .isEmpty)
            }
            _ = try record.value?.withUnsafeBytes { bytes in
                try reader.read(bytes, at: record.position.offset, of: 0, observer: observer)
            }
        }
        #expect(reader.fold(of: Self.cluster)?.list == list)
        #expect(reader.state(of: Self.cluster) == state)
    }
}

extension String {
    var node: NodeID { NodeID(unchecked: self) }
}

extension Request.Action {
    static func add(_ name: String) -> Self {
        .add(node: name.node, role: .voter, groups: .all, wipe: nil)
    }
}
