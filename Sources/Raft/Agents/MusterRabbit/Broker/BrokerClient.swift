internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

/// Asks one broker. Changes of several queues that come at the same time are one call.
final class BrokerClient: Sendable {
    /// What a leader saw immediately before a change, and RabbitMQ's answer.
    struct Changed: Sendable {
        /// Nil if the broker does not lead the queue.
        var view: BrokerSight.View?
        var answer: ErlangTerm
    }

    private typealias Waiting = (
        change: QueueChange,
        continuation: CheckedContinuation<Result<Changed, ErlangProblem>, Never>
    )

    private let node: NodeID
    private let runtime: ErlangRuntime
    private let cookie: ErlangCookie
    private let waiting = Mutex<[Waiting]>([])
    /// The last refusal; nil if the last call was accepted.
    private let refusal = Mutex<Refusal?>(nil)

    private static let stopped = "RabbitMQ is stopped or still starting, although its process runs"
    /// How long a change waits for others that come with it.
    private static let gathering = Duration.milliseconds(10)
    /// A frozen broker elsewhere delays some answers by seconds.
    private static let limit = Duration.seconds(30)
    /// It is shorter than `limit`, so that a check that hangs can be told from a broker that hangs.
    private static let checkLimit = Duration.seconds(15)

    init(_ node: NodeID, _ runtime: ErlangRuntime, cookie: ErlangCookie) {
        self.node = node
        self.runtime = runtime
        self.cookie = cookie
    }

    func look() async throws(ErlangProblem) -> BrokerSight {
        let answer = try await call(
            "observe", .integer(Int64(Self.limit / .milliseconds(1))))
        try Self.requireWorkingBroker(answer)
        return try Self.read { () throws(ErlangTerm.Mismatch) in try BrokerSight(answer) }
    }

    /// Looks at a broker that has failed in part; nil if it is connected to no working one.
    func survivingMembers() async throws(ErlangProblem) -> SurvivingMembers? {
        let answer = try await call("surviving_members", .list([]))
        return try Self.read { () throws(ErlangTerm.Mismatch) in try SurvivingMembers(answer) }
    }

    /// Asks RabbitMQ's own check about the stop of this broker.
    func check() async throws(ErlangProblem) -> BrokerCheck {
        let answer = try await call("check", .integer(Int64(Self.checkLimit / .milliseconds(1))))
        try Self.requireWorkingBroker(answer)
        if case .tuple(let fields) = answer, fields.count == 2, fields[0] == .atom("failed") {
            throw .failed(fields[1].sentence)
        }
        return try Self.read { () throws(ErlangTerm.Mismatch) in try BrokerCheck(answer) }
    }

    private static func requireWorkingBroker(_ answer: ErlangTerm) throws(ErlangProblem) {
        switch answer {
        case .atom("stopped"): throw .starting(stopped)
        case .atom("booting"): throw .unfinishedStart
        case .atom("without_mnesia"): throw .endedMnesia
        case .atom("crashed"): throw .crashed
        default: break
        }
    }

    /// Compares the broker's metadata with that of the others; nil if all running brokers share it.
    ///
    /// - Parameter patience: how long each other broker may take to answer.
    func split(among roster: SortedMap<NodeID, MemberRecord>, patience: Duration)
        async throws(ErlangProblem) -> MetadataSplit?
    {
        let answer = try await call("split", .integer(Int64(patience / .milliseconds(1))))
        return try Self.read { () throws(ErlangTerm.Mismatch) in
            try MetadataSplit(answer, among: roster)
        }
    }

    /// Whether a half-declared stream would keep the broker from starting again.
    func hasStartBlocker() async throws(ErlangProblem) -> Bool {
        try await call("has_start_blocker", .list([])) == .atom("true")
    }

    /// Whether `shrink_coordinator` is tested with the release of this broker.
    func canShrinkCoordinator() async throws(ErlangProblem) -> Bool {
        try await call("can_shrink_coordinator", .list([])) == .atom("true")
    }

    /// The empty queues among these, and among all of this broker that have never had a leader.
    func emptyQueues(among queues: [QueueName]) async throws(ErlangProblem) -> [EmptyQueue] {
        let names = queues.map { ErlangTerm.tuple([.text($0.host), .text($0.queue)]) }
        let answer = try await call("empty_queues", .list(names))
        return try Self.read { () throws(ErlangTerm.Mismatch) in
            try answer.elements().map(EmptyQueue.init)
        }
    }

    /// The name of `BrokerModule` in this broker.
    func module() async throws(ErlangProblem) -> String {
        let answer = try await call("module", .list([]))
        return try Self.read { () throws(ErlangTerm.Mismatch) in try answer.string() }
    }

    /// A number that differs after each start of the broker.
    func start() async throws(ErlangProblem) -> UInt64 {
        let answer = try await call("started", .list([]))
        return try Self.read { () throws(ErlangTerm.Mismatch) in try answer.count() }
    }

    /// Asks all running brokers which quorum queues exist.
    func witnesses() async throws(ErlangProblem) -> DeletionWatch.Witnesses {
        let answer = try await call("witnesses", .list([]))
        return try Self.read { () throws(ErlangTerm.Mismatch) in
            let fields = try answer.fields(2)
            var groups = Set<GroupID>()
            for entry in try fields[1].elements() {
                let pair = try entry.fields(2)
                groups.insert(try QueueName(pair[0], pair[1]).group)
            }
            return DeletionWatch.Witnesses(brokers: try fields[0].nodes(), groups: groups)
        }
    }

    /// The sizes of the members on this broker, in order.
    func sizes() async throws(ErlangProblem) -> [ReplicaSize] {
        let answer = try await call("sizes", .list([]))
        return try Self.read { () throws(ErlangTerm.Mismatch) in
            var sizes: [ReplicaSize] = []
            for entry in try answer.elements() {
                let fields = try entry.fields(2)
                let name = try fields[0].fields(2)
                sizes.append(
                    ReplicaSize(
                        group: try QueueName(name[0], name[1]).group, bytes: try fields[1].count()))
            }
            return sizes.sorted { $0.group < $1.group }
        }
    }

    /// Changes the records of disks, in order.
    func record(_ edits: [DiskRecords.Edit]) async throws(ErlangProblem) {
        _ = try await call("record", Self.terms(edits))
    }

    /// The same for a broker that has a new disk.
    ///
    /// - Returns: false if nothing was changed, because a queue still has a member on that broker.
    func record(
        _ edits: [DiskRecords.Edit], forNewDiskOf node: NodeID
    ) async throws(ErlangProblem) -> Bool {
        try await call("claim", .tuple([.text(node.text), Self.terms(edits)])) == .atom("ok")
    }

    private static func terms(_ edits: [DiskRecords.Edit]) -> ErlangTerm {
        func term(_ action: String, _ record: DiskRecords.Record) -> ErlangTerm {
            .tuple([
                .atom(action), .atom(record.form.rawValue), .text(record.node.text),
                .text("\(record.store)"),
            ])
        }
        return .list(
            edits.map { edit in
                switch edit {
                case .write(let record): term("write", record)
                case .delete(let record): term("delete", record)
                }
            })
    }

    // MARK: The brokers of the cluster

    /// Removes a node that has lost its disk from the queues that this broker leads, as far as a majority
    /// of the others answers.
    ///
    /// - Returns: how many queues of the cluster still have the node as a member.
    func release(_ node: NodeID) async throws(ErlangProblem) -> Int {
        let answer = try await call("release", .text(node.text))
        return try Self.read { () throws(ErlangTerm.Mismatch) in Int(try answer.count()) }
    }

    /// How many classic queues and streams need the data of a broker. RabbitMQ moves none of them.
    func held(by node: NodeID) async throws(ErlangProblem) -> Int {
        let answer = try await call("held", .text(node.text))
        return try Self.read { () throws(ErlangTerm.Mismatch) in Int(try answer.count()) }
    }

    /// The number of quorum queues that name a stopped broker, and have no majority without it.
    func stranded(without node: NodeID) async throws(ErlangProblem) -> Int {
        let answer = try await call("stranded", .text(node.text))
        return try Self.read { () throws(ErlangTerm.Mismatch) in Int(try answer.count()) }
    }

    /// The queues that need the disk of a broker.
    ///
    /// - Parameter returns: whether the broker returns with another disk.
    func lastCopies(on node: NodeID, returns: Bool) async throws(ErlangProblem) -> EndangeredQueues
    {
        let answer = try await call("last_copies", .tuple([.text(node.text), .atom("\(returns)")]))
        return try Self.read { () throws(ErlangTerm.Mismatch) in
            try EndangeredQueues(answer, on: node, returns: returns)
        }
    }

    /// Lets queues continue without their copies on the disk of another broker. They keep their arguments
    /// and bindings.
    func giveUp(_ queues: EndangeredQueues) async throws(ErlangProblem) {
        let names = queues.names.map { ErlangTerm.tuple([.text($0.host), .text($0.queue)]) }
        if names.isEmpty { return }
        let order: [ErlangTerm] = [
            .text(queues.node.text), .atom("\(queues.returns)"), .list(names),
        ]
        try expectSuccess(try await call("give_up", .tuple(order)))
    }

    /// Begins to give the streams that have lost a replica another one on these brokers, and ends the
    /// losses that are made up.
    func makeUpStreams(on nodes: [NodeID]) async throws(ErlangProblem) {
        _ = try await call("make_up", .list(nodes.map { .text($0.text) }))
    }

    /// Removes a stopped broker from the streams that can do without it, and from RabbitMQ's cluster
    /// if no queue needs it.
    ///
    /// - Parameter isLost: whether its disk is lost. Then it stays in its streams.
    /// - Returns: false if it still has members of quorum queues, which have to leave first.
    func forget(_ node: NodeID, isLost: Bool) async throws(ErlangProblem) -> Bool {
        let lost = ErlangTerm.atom(isLost ? "true" : "false")
        let answer = try await call("forget", .tuple([.text(node.text), lost]))
        if answer == .atom("has_members") { return false }
        try expectSuccess(answer)
        return true
    }

    /// Fails if an empty broker could found a second stream coordinator after its join.
    func checkAdmission(of node: NodeID) async throws(ErlangProblem) {
        try expectSuccess(try await call("admits", .text(node.text)))
    }

    /// The stopped brokers that could never start again if an empty broker joined under its earlier name.
    ///
    /// - Parameter unexpected: the brokers that are not expected to return with their data.
    func lockedOut(by node: NodeID, unexpected: [NodeID]) async throws(ErlangProblem) -> [NodeID] {
        let answer = try await call(
            "locked_out", .tuple([.text(node.text), .list(unexpected.map { .text($0.text) })]))
        return try Self.read { () throws(ErlangTerm.Mismatch) in try answer.nodes() }
    }

    /// Lets this broker join the cluster of another one, unless it is in a cluster.
    func join(_ node: NodeID) async throws(ErlangProblem) {
        try expectSuccess(try await call("join", .text(node.text), limit: .seconds(120)))
    }

    /// Makes this broker a working member of the stream coordinator, if there is one. If that fails,
    /// the observations show it.
    func joinStreamCoordinator() async throws(ErlangProblem) {
        _ = try await call("join_coordinator", .list([]))
    }

    private func expectSuccess(_ answer: ErlangTerm) throws(ErlangProblem) {
        switch answer {
        case .atom("ok"): return
        case .atom("has_queues"): throw .failed("it has queues")
        case .atom("has_retained"):
            throw .failed(
                "it has retained MQTT messages, which the join would delete; "
                    + "publish an empty retained message to each of their topics")
        case .atom("open_to_clients"):
            throw .failed(
                "RabbitMQ could not close its listeners and connections, and the join would delete "
                    + "a queue that a client declares meanwhile; restart the broker")
        case .atom("has_replicas"):
            throw .failed("RabbitMQ does not delete its replicas of streams")
        case .atom("has_members"): throw .failed("quorum queues still have a member on it")
        case .atom("needed"): throw .failed("it has queues that no other broker has")
        case .atom("coordinator_down"):
            throw .failed(
                "the stream coordinator has no majority, and an empty broker could found a second one"
            )
        case .atom("coordinator_outnumbered"):
            throw .failed("other brokers have to become members of the stream coordinator first")
        default: throw .failed("RabbitMQ has answered: \(answer.sentence)")
        }
    }

    private func call(
        _ function: String, _ input: ErlangTerm, limit: Duration = limit
    ) async throws(ErlangProblem) -> ErlangTerm {
        let cookie = try cookie.read()
        let last = refusal.withLock { $0?.cookie == cookie ? $0 : nil }
        if let last, ContinuousClock.now < last.end { throw last.problem }
        do throws(ErlangProblem) {
            let answer = try await runtime.call(
                function, of: BrokerModule.text, input, on: node.text, cookie: cookie, limit: limit)
            refusal.withLock { $0 = nil }
            return answer
        } catch {
            guard case .refused(let why) = error else { throw error }
            // A broker that is being started may refuse once.
            let problem = last == nil ? .silent(why) : error
            let next = Refusal(cookie: cookie, problem: problem, after: last)
            refusal.withLock { $0 = next }
            throw problem
        }
    }

    private static func read<Value>(
        _ body: () throws(ErlangTerm.Mismatch) -> Value
    ) throws(ErlangProblem) -> Value {
        do throws(ErlangTerm.Mismatch) {
            return try body()
        } catch {
            throw .failed("its answer cannot be read: \(error)")
        }
    }

    // MARK: Changes

    /// Changes a queue if the condition of the change is met.
    func change(_ change: QueueChange) async throws(ErlangProblem) -> Changed {
        try await withCheckedContinuation { continuation in
            let isFirst = waiting.withLock { waiting in
                waiting.append((change, continuation))
                return waiting.count == 1
            }
            if isFirst { Task { await self.changeTogether() } }
        }.get()
    }

    private func changeTogether() async {
        // Nobody cancels this task.
        try? await Task.sleep(for: Self.gathering)
        let all = waiting.withLock { waiting in
            defer { waiting = [] }
            return waiting
        }
        var results: [Int: Changed] = [:]
        var problem = ErlangProblem.failed("its answer lacks this change")
        do throws(ErlangProblem) {
            let answer = try await call(
                "change", .list(all.enumerated().map { $1.change.term($0) }))
            results = try Self.read { () throws(ErlangTerm.Mismatch) in
                var results: [Int: Changed] = [:]
                for entry in try answer.elements() {
                    let fields = try entry.fields(3)
                    let view = fields[1] == .atom("none") ? nil : try BrokerSight.View(fields[1])
                    results[Int(try fields[0].integer())] = Changed(view: view, answer: fields[2])
                }
                return results
            }
        } catch {
            problem = error
        }
        for (number, waiting) in all.enumerated() {
            waiting.continuation.resume(
                returning: results[number].map { .success($0) } ?? .failure(problem))
        }
    }
}

/// A refusal by the broker, which logs each one as an error. So it is asked with the same cookie only
/// after a pause, which gets longer.
private struct Refusal: Sendable {
    let cookie: String
    let problem: ErlangProblem
    let pause: Duration
    let end: ContinuousClock.Instant

    init(cookie: String, problem: ErlangProblem, after last: Refusal?) {
        self.cookie = cookie
        self.problem = problem
        pause = min(last.map { $0.pause * 4 } ?? .seconds(1), .seconds(60))
        end = .now + pause
    }
}
