internal import MusterModel
internal import MusterWire

/// Would a restart make this broker forget queues?
///
/// With Mnesia, each side of a partition goes on with its own copy of the metadata, and clients can declare
/// queues on both. A broker that restarts takes the copy of any running broker. The queues that this copy
/// lacks vanish with their messages. So while another side may exist, a restart needs two things:
///
/// 1. No client can use this side. Otherwise it could declare a queue between the permit and the stop.
/// 2. The other side has shown that it knows each queue with data on this broker.
///
/// For example, mq3 is cut off, and a client declares `jobs` there. The restart of mq3 is refused until the
/// network works, `jobs` is emptied and deleted, and the listeners of mq3 are suspended.
struct MetadataSplit: Sendable {
    /// The brokers that share this broker's copy, including itself, in order.
    let side: [NodeID]
    /// The running brokers with another copy, each with its own side.
    private var otherSides = SortedMap<NodeID, [NodeID]>()
    /// The brokers that do not answer, and may run with another copy.
    private var unreached: [NodeID]
    /// The brokers of this side that clients can use.
    private let openBrokers: [NodeID]
    /// The queues that each broker of `otherSides` lacks, each as the loss of one queue.
    private var missingQueues = SortedMap<NodeID, [Harm]>()
    /// The queues that this side could have declared alone. An unreached broker may lack each of them.
    private let localQueues: [Harm]
    /// Whether changes reach another side too, as `hidden_split.erl` explains.
    private let isLinked: Bool
    /// The brokers of `otherSides` whose agents are away.
    private let unwatched: [NodeID]
    /// The queues that this broker had when it last shared its metadata; empty if that is not known.
    var olderQueues: Set<String> = []
    /// False if a later comparison has failed. The sides and their queues may have changed since.
    var isCurrent = true

    /// How each problem of a broker that has to restart begins.
    private static let opening = "a partition of the network has cut the broker"

    /// The result of `split`; nil if all running brokers share one copy.
    ///
    /// - Parameter roster: tells which of the brokers that do not answer are stopped.
    init?(_ term: ErlangTerm, among roster: SortedMap<NodeID, MemberRecord>)
        throws(ErlangTerm.Mismatch)
    {
        if term == .atom("none") { return nil }
        let fields = try term.fields(7)
        side = try fields[0].nodes().sorted()
        for entry in try fields[1].elements() {
            let pair = try entry.fields(2)
            otherSides[try pair[0].node()] = try pair[1].nodes().sorted()
        }
        let silent = try fields[2].nodes().sorted()
        // A majority must be able to restart its brokers while a machine is dead.
        let isMajority = side.count > silent.count + otherSides.count
        unreached = silent.filter { roster[$0]?.hasRunningBroker ?? !isMajority }
        openBrokers = try fields[3].nodes().sorted()
        for entry in try fields[4].elements() {
            let pair = try entry.fields(2)
            missingQueues[try pair[0].node()] = try Self.losses(pair[1])
        }
        localQueues = try Self.losses(fields[5])
        isLinked = fields[6] == .atom("true")
        unwatched = otherSides.keys.filter { roster[$0]?.liveness != .up }
        if otherSides.isEmpty, unreached.isEmpty { return nil }
    }

    /// Whether a broker with another copy answers.
    var hasOtherSide: Bool { !otherSides.isEmpty }

    /// What a restart would delete, or may delete.
    var losses: [Harm] { endangeredQueues.merged }

    private var unsharedQueues: [Harm] {
        var seen = Set<Harm>()
        return missingQueues.values.joined().filter { seen.insert($0).inserted }
    }

    private var endangeredQueues: [Harm] { unsharedQueues + (unreached.isEmpty ? [] : localQueues) }

    /// The same groups, without the promise that the endangered ones survive a restart. So Muster's own
    /// proof knows them too, in a dry run and while the agent is away.
    func marking(_ groups: [ProtectedGroups]) -> [ProtectedGroups] {
        let endangered = Set(endangeredQueues.flatMap(\.names))
        return groups.map { group in
            var group = group
            if !group.belongsToEngine, group.names.contains(where: endangered.contains) {
                group.storage = nil
            }
            return group
        }
    }

    /// Why no request can make the restart safe; nil if this side is closed to clients.
    var refusalOfRestart: String? {
        guard let open = openBrokers.first else { return nil }
        let risk = "A restart can delete the queues that only this side knows"
        if !unreached.isEmpty {
            return
                "the broker does not reach \(Self.list(unreached)), which may run without it. \(risk). "
                + "Repair the network first. If those machines are off, \(Self.closing(open))"
        }
        let state =
            "since a partition of the network, the broker has other metadata than \(Self.list(otherSides.keys))"
        guard hasToYield else {
            return "\(state). \(risk). Restart the other side first, as `muster status` says"
        }
        if !losses.isEmpty { return "\(state), so \(losses.sentence). See `muster status`" }
        return "\(state). \(risk), and clients can still declare some. First \(Self.closing(open))"
    }

    /// Whether the side that stays has one of these brokers. Only its records of their queues are kept up to date.
    func isOutdated(about brokers: [NodeID]) -> Bool {
        hasToYield && brokers.contains { otherSides[$0] != nil }
    }

    /// Whether this side should restart.
    private var hasToYield: Bool { stayingSide != side }

    /// The largest side, and among equal ones the first by name.
    private var stayingSide: [NodeID] {
        otherSides.values.reduce(side) { best, other in
            let wins =
                other.count == best.count
                ? other.lexicographicallyPrecedes(best) : other.count > best.count
            return wins ? other : best
        }
    }

    /// The next step with which the broker returns to the other side; nil if its own side stays.
    func problem(of broker: NodeID, restart: String) -> NodeProblem? {
        guard hasToYield else { return warningAboutUnreached ?? warningAboutUnwatched }
        guard isCurrent else { return Self.problemOfFailedComparison }
        let isOpen = openBrokers.contains(broker)
        if isOpen, unsharedQueues.isEmpty, !unreached.isEmpty {
            return Self.problemOfPartition(
                "unreached",
                ". It still does not reach \(Self.list(unreached))",
                advice:
                    "leave the broker running, and repair the network between it and \(Self.list(unreached)). "
                    + "This finding then shows the way to the restart that it needs. Only if the other machine is off, "
                    + Self.closing(broker))
        }
        if unsharedQueues.isEmpty {
            return isOpen
                ? Self.problemOfPartition(
                    "open",
                    advice:
                        "the broker needs a restart, which deletes the queues that clients declare there "
                        + "until then. So first \(Self.closing(broker)). `muster status` then has the next step"
                )
                : Self.problemOfPartition(
                    "closed", ". The broker is closed to clients", advice: restart)
        }
        let ownQueues = stayingSide.flatMap { missingQueues[$0] ?? [] }
        if ownQueues.isEmpty { return problemOfThirdSide }
        let reopening = isOpen ? "" : "run `\(broker.rabbitmqctl) resume_listeners`, "
        let link = isLinked ? ", a restart has linked the sides without merging them" : ""
        let namesakes = isLinked ? " and those of the same name on other brokers" : ""
        return NodeProblem(
            .alarm, kind: .metadataSplit.refined("ownQueues"), about: Self.firstNames(ownQueues),
            "\(Self.opening) \(broker) off from RabbitMQ's cluster\(link), and it has "
                + "queues of its own, such as \(Self.firstNames(ownQueues).joined(separator: " "))",
            advice:
                "the other brokers do not know these queues, and a restart would delete their messages. So keep "
                + "publishers away, \(reopening)let consumers empty these queues\(namesakes), and delete each of them there "
                + "with `\(broker.rabbitmqctl) delete_queue NAME`. The broker then needs a restart"
        ).preventingStart
    }

    /// The side that stays knows all queues of this broker, so a deletion here could hit queues that it uses.
    private var problemOfThirdSide: NodeProblem {
        let lacking = Self.list(missingQueues.filter { !$0.value.isEmpty }.map(\.key))
        return Self.problemOfPartition(
            "thirdSide",
            ". A third side, with \(lacking), lacks some of its queues",
            advice:
                "leave this broker running, delete no queue there, and first follow the finding about \(lacking)"
        ).preventingStart
    }

    private static let problemOfFailedComparison = problemOfPartition(
        "uncompared",
        ". The other side does not say now which queues it has",
        advice: "leave this broker running, and first follow the findings about the other brokers"
    ).preventingStart

    private var warningAboutUnreached: NodeProblem? {
        if unreached.isEmpty || ownQueueNames.isEmpty { return nil }
        return NodeProblem(
            .alarm, kind: "cutOffWithQueues", about: unreached.map(\.text),
            "the broker is cut off from \(Self.list(unreached)), which may not know its queues such as "
                + "\(ownQueueNames.joined(separator: " ")). A restart would then delete these queues",
            advice:
                "leave it running, let consumers empty these queues, and repair the network or remove your block. "
                + "RabbitMQ then still needs a restart on the smaller side, for which the next finding has the steps"
        ).preventingStart
    }

    private var warningAboutUnwatched: NodeProblem? {
        if unwatched.isEmpty { return nil }
        return NodeProblem(
            .other, kind: "splitUnwatched", about: unwatched.map(\.text),
            "since a partition, \(Self.list(unwatched)) has had other metadata, and its agent is away",
            advice:
                "start that agent, and do not restart its broker before, because that can delete queues"
        )
    }

    /// The first few queues that another side lacks, or that were declared while a broker was out of reach.
    var ownQueueNames: [String] {
        let newer = localQueues.filter { !$0.names.allSatisfy(olderQueues.contains) }
        return Self.firstNames(unsharedQueues + (unreached.isEmpty ? [] : newer))
    }

    private static func firstNames(_ queues: [Harm]) -> [String] {
        Array(Set(queues.flatMap(\.names)).sorted().prefix(5))
    }

    /// - Parameter progress: a problem is reported again only if its text changes, so each step needs its own.
    private static func problemOfPartition(_ stage: String, _ progress: String = "", advice: String)
        -> NodeProblem
    {
        NodeProblem(
            .alarm, kind: .metadataSplit.refined(stage),
            "\(Self.opening) off from RabbitMQ's cluster. RabbitMQ does not end "
                + "that state when the network works again, and the two sides keep separate metadata\(progress)",
            advice: advice)
    }

    private static func closing(_ broker: NodeID) -> String {
        "keep clients out with `\(broker.rabbitmqctl) suspend_listeners` and "
            + "`\(broker.rabbitmqctl) close_all_connections --global restart`"
    }

    private static func list(_ brokers: [NodeID]) -> String {
        brokers.prefix(2).map(\.text).joined(separator: " ")
            + (brokers.count > 2 ? " and others" : "")
    }

    private static func losses(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) -> [Harm] {
        var losses: [Harm] = []
        for entry in try term.elements() {
            let fields = try entry.fields(3)
            let name = try QueueName(fields[1], fields[2]).group.text
            losses.append(Harm(.loss, kind: try GroupKind(fields[0]).words, names: [name]))
        }
        return losses
    }
}

extension MemberRecord {
    /// Whether its broker will give up its copy of the metadata. Whatever is changed there gets lost.
    var hasDoomedMetadata: Bool { problems.contains { $0.isOf(.metadataSplit) } }

    /// What its agent says about the broker in this cluster; nil if the agent is away or cannot tell.
    var hasRunningBroker: Bool? {
        let codes = problems.filter { $0.group == nil }.map(\.code)
        guard liveness == .up, !isStopping else { return nil }
        if codes.contains(.serverDown) || codes.contains(.wrongServer) { return false }
        let isUnseen = [.serverSilent, .unobserved, .accessRefused].contains(where: codes.contains)
        // A broker without queues may be a new one that has not joined yet.
        return isUnseen || !hasQueue ? nil : true
    }
}
