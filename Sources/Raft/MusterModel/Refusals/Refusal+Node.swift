// Why a node cannot take part, or cannot be relied on.

extension MembershipRule {
    fileprivate static let identity = Self(
        "1.6", "Muster sends no commands for a node whose identity is in doubt")
    fileprivate static let foreignData = Self(
        "1.1", "Muster sends no commands for a node whose identity is in doubt")
    fileprivate static let contact = Self(
        "6.7", "a silent node is removed only if the leaders of its groups have no contact with it")

    /// A voter with less data than it had could vote twice.
    fileprivate static func lostData(_ number: String) -> Self {
        .init(
            number,
            "a voter that has lost acknowledged entries could vote twice, so it must be replaced")
    }
}

/// Why a voter cannot take over a leadership.
package enum Laggard: RefusalNumber {
    case unhealthy
    case behind(Int64)
    case held(until: Timestamp?)
    /// It has lost contact too often.
    case damped
    case returning
    case leaving

    /// As `RefusalNumber` has it.
    package init(stored number: Int64) {
        self =
            switch number {
            case 0: .unhealthy
            case -1: .held(until: nil)
            case -2: .damped
            case -3: .returning
            case -4: .leaving
            case ..<0: .held(until: Timestamp(milliseconds: 0 &- number))
            default: .behind(number)
            }
    }

    /// As `RefusalNumber` has it.
    package var stored: Int64 {
        switch self {
        case .unhealthy: 0
        case .held(nil): -1
        case .damped: -2
        case .returning: -3
        case .leaving: -4
        case .held(let until?): -until.milliseconds
        case .behind(let entries): entries
        }
    }

    fileprivate var words: String {
        switch self {
        case .unhealthy: "is not healthy"
        case .held(nil): "is held"
        case .damped: "has lost contact too often"
        case .returning: "has just returned"
        case .leaving: "is leaving"
        case .held(let until?): "is held until \(Refusal.clock(until))"
        case .behind(let entries): "is \(entries) entries behind"
        }
    }
}

extension Refusal {
    // MARK: Contact and progress

    package static let stillInContact = RefusalReason(.stillInContact, .contact) {
        (place, node: NodeID, leader: NodeID, silence: Duration, age: Duration) in
        "the agent of \(node) is silent for \(length(silence)), but \(leader), the leader of "
            + "\(place), reached \(node) \(length(age)) ago: only the agent is down"
    }

    package static let inContactAgain = RefusalReason(.stillInContact, .contact) {
        (_, node: NodeID) in "\(node) is in contact again"
    }

    package static let notCaughtUp = RefusalReason(
        .notCaughtUp,
        .init(
            "4.4",
            "a learner has caught up if it had the entries of the previous view in every view during "
                + "this time", \Policy.stabilization)
    ) {
        (place, node: NodeID, match: LogIndex, commit: LogIndex, stable: Duration, needed: Duration)
        in
        "\(node) has not kept up with \(place) for long enough (\(length(stable)) of \(length(needed))); "
            + "it has entry \(match), and entry \(commit) is committed"
    }

    package static let notHealthy = RefusalReason(
        .notHealthy,
        .init(
            "4.1",
            "a healthy voter sends heartbeats, has contact with its leader, has caught up, and is "
                + "neither held nor unstable", \Policy.lease)
    ) { (place, node: NodeID) in "\(node) is not healthy in \(place)" }

    package static let noTransferTarget = RefusalReason(
        .noTransferTarget,
        .init(
            "4.6",
            "only a healthy voter can take over the leadership, and not if it is held, unstable, "
                + "leaving or has just returned")
    ) { (place, leader: NodeID, others: [NodeID], reasons: [Laggard]) in
        "\(leader) leads \(place), and no other voter can take over the leadership"
            + (others.isEmpty
                ? ""
                : ": "
                    + zip(others, reasons).map { "\($0) \($1.words)" }.joined(separator: ", "))
    }

    package static let isLeader = RefusalReason(.isLeader) { (place, node: NodeID) in
        "\(node) already leads \(place)"
    }

    package static let nodeDown = RefusalReason(
        .nodeDown,
        .init("5.2", "a change that needs the agent of a node starts only if the agent is heard")
    ) { (_, node: NodeID) in "\(node) is not up" }

    package static let notSeeded = RefusalReason(
        .notSeeded,
        .init(
            "4.5", "a group without learners adds a voter only when its server runs with the data")
    ) { (place, node: NodeID) in
        "\(node) does not run a server with the data of \(place) yet"
    }

    package static let returning = RefusalReason(
        .returning,
        .init(
            "3.5", "a node that has returned cannot lead or be promoted for some time",
            \Policy.trustDelay
        )
    ) { (_, node: NodeID, rest: Duration?) in
        "\(node) has just returned; it can lead or be promoted "
            + (rest.map { "in " + length($0) } ?? "later")
    }

    package static let addressTaken = RefusalReason(
        .alreadyMember, text: "address",
        .init("6.12", "a member leaves before a node with the same address comes in")
    ) { (place, node: NodeID, member: NodeID) in
        "\(node) has the address of \(member), which has to leave \(place) first"
    }

    // MARK: Identity

    package static let storeChanged = RefusalReason(.storeChanged, .lostData("1.4")) {
        (_, node: NodeID) in
        "\(node) came back with another disk; without its old data it could vote twice, so it must be "
            + "replaced"
    }

    package static let storeWithData = RefusalReason(
        .storeChanged, text: "data", .lostData("1.4")
    ) { (_, node: NodeID) in
        "\(node) came back with another disk that contains data; only an empty disk can replace the "
            + "old one"
    }

    package static let otherStore = RefusalReason(.storeChanged, .lostData("1.4")) {
        (_, node: NodeID, store: String) in
        "the disk of \(node) is \(store), not the one in the request"
    }

    package static let storeRegressed = RefusalReason(.storeRegressed, .lostData("1.5")) {
        (_, node: NodeID, last: LogIndex, held: LogIndex) in
        "the log of \(node) ends at entry \(last), but \(node) had acknowledged entry \(held)"
    }

    package static let storeRegressedByLeader = RefusalReason(
        .storeRegressed, text: "leader", .lostData("1.5")
    ) { (_, node: NodeID, last: LogIndex, held: LogIndex) in
        "the log of \(node) ends at entry \(last), but by the report of its leader \(node) had "
            + "acknowledged entry \(held); \(node) never said so itself, so Muster does not clear its disk"
    }

    package static let storeChangedByLeader = RefusalReason(
        .storeChanged, text: "leader", .lostData("1.4")
    ) { (_, node: NodeID) in
        "a leader reports \(node) on another disk than its present one; that disk has data, so Muster "
            + "does not clear it"
    }

    package static let removalContradicted = RefusalReason(
        .disputed, text: "removal",
        .init(
            "2.11",
            "a server is not stopped on the word of one node while it takes part in its group")
    ) { (place, node: NodeID) in
        "a leader has reported that \(node) is no member any more, but its server still takes part in "
            + "\(place); if it was removed on purpose, stop that server; otherwise check the agent of the leader"
    }

    package static let twoLeaders = RefusalReason(
        .identityConflict, text: "two leaders in one term", .identity
    ) { (place, nodes: [NodeID], term: Term) in
        "two nodes claim to lead \(place) in term \(term): \(list(nodes))"
    }

    package static let identityConflict = RefusalReason(.identityConflict, .identity) {
        (_, node: NodeID, other: String) in
        "another process or disk (\(other)) also uses the name \(node)"
    }

    package static let foreign = RefusalReason(.foreign, .foreignData) {
        (place, node: NodeID, epoch: UInt64, cluster: String) in
        "\(node) contains data of another cluster (\(cluster), epoch \(epoch))"
            + (place.group == nil
                ? "" : ", and no majority of \(place) runs with the data of this cluster")
    }

    /// The cluster works, so it does not accept the data of the node.
    package static let foreignToMajority = RefusalReason(.foreign, .foreignData) {
        (place, node: NodeID, running: [NodeID], epoch: UInt64, voters: Int, cluster: String) in
        "\(node) contains data of another cluster (\(cluster), epoch \(epoch)), but \(place) works: "
            + "\(running.count) of \(voters) voters run with the data of this cluster "
            + "(\(list(running)))"
    }

    package static let earlierData = RefusalReason(.foreign, .foreignData) { (_, node: NodeID) in
        "\(node) contains the data that this cluster had before it accepted other data"
    }

    package static let tombstoned = RefusalReason(
        .tombstoned,
        .init(
            "1.7", "a disk that was replaced, or removed by a person, returns only by request")
    ) { (_, node: NodeID, reason: String) in
        "the disk of \(node) was removed from the cluster (\(reason)); it returns only by request"
    }

    package static let notListed = RefusalReason(
        .notListed, .init("1.7", "only listed nodes join automatically", \Policy.joinPolicy)
    ) { (_, node: NodeID) in
        "\(node) is not in the list of nodes that may join; it joins only by request"
    }
}
