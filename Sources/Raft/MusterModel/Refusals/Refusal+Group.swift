// Why a group cannot be changed: its majority, its size, and what is known of it.

extension MembershipRule {
    fileprivate static let majority = Self(
        "4.2",
        "a change needs a healthy majority before and after it; no option overrides this rule")
    fileprivate static let leader = Self(
        "2.2", "Muster needs the view of a leader that a majority has just confirmed")
    fileprivate static let oneChange = Self(
        "2.3",
        "a group has one change at a time; the next one starts when the effect of the last one was "
            + "observed")
}

extension Refusal {
    // MARK: Majority and size

    package static let quorumNow = RefusalReason(.quorumNow, .majority) {
        (place, healthy: [NodeID], count: Int, voters: Int, needed: UInt32) in
        "Muster can count on \(count) of \(counted(voters, "voter")) of \(place)\(among(healthy)), but every "
            + "change needs \(needed)"
    }

    package static let quorumLost = RefusalReason(.quorumLost, .majority) {
        (place, rest: [NodeID], _: Int, _: Int, _: Int) in
        "too many voters of \(place) have lost their disks, so no majority is left and no change is "
            + "safe; voters with their data: \(rest.isEmpty ? "none" : list(rest))"
    }

    /// The healthy remaining voters come before the others.
    package static let quorumAfter = RefusalReason(.quorumAfter, .majority) {
        (place, node: NodeID, rest: [NodeID], voters: UInt32, healthy: Int, needed: UInt32) in
        // Journals of version 0.1 name only the healthy voters.
        let left =
            rest.count == Int(voters)
            ? "voters " + list(rest.sorted()) : counted(voters, "voter")
        return "without \(node), \(place) has \(left), and only \(healthy) of them healthy"
            + "\(among(Array(rest.prefix(max(0, healthy))))), but \(needed) are needed"
    }

    package static let quorumBesidesHeld = RefusalReason(.quorumAfter, text: "held", .majority) {
        (place, node: NodeID, rest: [NodeID], voters: Int, healthy: Int, needed: Int) in
        "if \(node) is held, only \(healthy) of \(voters) voters of \(place) count as healthy"
            + "\(among(rest)), but \(needed) are needed"
    }

    package static let votersApart = RefusalReason(
        .quorumAfter, text: "apart",
        .init("4.14", "the voters that remain must be able to elect a leader among themselves")
    ) { (place, node: NodeID, one: NodeID, other: NodeID) in
        "without \(node), \(place) could elect no leader, because \(one) cannot reach \(other); "
            + "repair the network between them first"
    }

    package static let criticalNewcomer = RefusalReason(
        .criticalNewcomer,
        .init(
            "4.4",
            "no promotion may make a group depend on the new voter; no option overrides this rule")
    ) { (place, node: NodeID, away: [NodeID], voters: UInt32, needed: UInt32, healthy: Int) in
        "with \(node), \(place) has \(voters) voters and needs \(needed), but only \(healthy) of the "
            + "present voters are healthy: if \(node) failed, \(place) would stop"
            + (away.isEmpty ? "" : "; remove \(list(away)) first")
    }

    package static let floor = RefusalReason(
        .floor,
        .init(
            "4.3",
            "a group must keep the minimum number of voters of the policy, and a majority of its "
                + "target size", \Policy.votersMin), override: .belowFloor
    ) { (place, node: NodeID, left: UInt32, needed: UInt32) in
        "without \(node), \(place) has \(counted(left, "voter")), but it must keep \(needed)"
    }

    package static let tooFewNodes = RefusalReason(
        .floor, text: "nodes", floor.rule, override: .belowFloor
    ) { (place, node: NodeID, left: UInt32, needed: UInt32) in
        "without \(node), \(place) has \(counted(left, "node")) for its replicas, but it must keep "
            + "\(needed); nodes that are drained, or whose agent has never started, do not count"
    }

    package static let votersMax = RefusalReason(
        .votersMax,
        .init("4.8", "a group has at most the number of voters in the policy", \Policy.votersMax),
        override: .votersMax
    ) { (place, voters: UInt32, limit: UInt32) in
        "\(place) would have \(counted(voters, "voter")), but the policy allows at most \(limit)"
    }

    package static let lastVoter = RefusalReason(
        .lastVoter, .init("4.2", "a group keeps its last voter")
    ) { (place, node: NodeID) in "\(node) is the last voter of \(place)" }

    // MARK: What is known

    package static let stale = RefusalReason(
        .stale,
        .init(
            "2.2", "Muster needs a recent view of a leader to prove that a change is safe",
            \Policy.observationAgeMax)
    ) { (place, age: Duration, limit: Duration) in
        "no leader of \(place) has reported for \(length(age)) (limit \(length(limit)))"
    }

    package static let unconfirmed = RefusalReason(.unconfirmed, .leader) {
        (place, leader: NodeID) in
        "too few voters of \(place) answer its leader \(leader)"
    }

    package static let noLeader = RefusalReason(.noLeader, .leader) { (place, term: Term?) in
        if let term, term.value > 0 {
            "no leader of \(place) has reported since term \(term)"
        } else {
            "\(place) has no known leader"
        }
    }

    package static let newTerm = RefusalReason(
        .newTerm,
        .init(
            "4.1",
            "a healthy voter has the entries that were committed in the previous view of the same "
                + "leader, so two views are needed")
    ) { (place, leader: NodeID, term: Term) in
        "\(leader) leads \(place) since term \(term) and has reported only once; its next report "
            + "shows which voters keep up"
    }

    package static let changeNotPermitted = RefusalReason(.changeNotPermitted, .leader) {
        (place, term: Term) in
        "the leader of \(place) has not committed an entry of its term \(term) yet"
    }

    package static let changeInFlight = RefusalReason(.changeInFlight, .oneChange) {
        (place, _: NodeID?, age: Duration?, what: String) in
        "another change of \(place) is in progress (\(what)"
            + (age.map { ", \(length($0)))" } ?? ")")
    }

    package static let inDoubt = RefusalReason(
        .inDoubt,
        .init("5.4", "a group is not changed while the outcome of its last command is unknown")
    ) { (place, _: NodeID, age: Duration, command: String) in
        "the outcome of \(command), which was sent \(length(age)) ago, is unknown; \(place) is not "
            + "changed until it is known"
    }

    package static let closed = RefusalReason(.closed, .oneChange) { (place, _: String) in
        "\(place) was changed, and no leader has reported its members since"
    }

    package static let disputed = RefusalReason(
        .disputed,
        .init("2.4", "a group is not changed while two different member lists are reported for it")
    ) { (place, _: String) in
        "two different member lists were reported for the same version of \(place); it is not "
            + "changed until a newer version is observed"
    }

    package static let stray = RefusalReason(
        .stray, .init("2.8", "a view counts only if it can follow from the known configuration")
    ) { (place, node: NodeID, voters: [NodeID], term: Term) in
        "the server of \(node) leads a separate group with the name \(place) (voters "
            + "\(list(voters)), term \(term)), which does not follow from the known members"
    }

    /// Nothing can be proved for a group beside the known one.
    package static let votesInStray = RefusalReason(
        .stray, text: "votes",
        .init("7.11", "a server that may vote in a separate group gets no permit"),
        override: .alreadyDown
    ) { (place, node: NodeID) in
        "the server of \(node) may vote in a separate group with the name \(place), and it is not known "
            + "whether that group can do without it"
    }

    /// The known group works, so it does not continue with the view of the node.
    package static let strayBesideLeader = RefusalReason(.stray, text: "works", stray.rule) {
        (place, node: NodeID, leader: NodeID) in
        "the server of \(node) leads a separate group with the name \(place), but the known one "
            + "works: a majority has just confirmed that \(leader) leads"
    }
}
