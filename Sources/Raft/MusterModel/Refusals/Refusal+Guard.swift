// What holds automation back.

extension MembershipRule {
    /// Why removals are suspended while the manager itself may be cut off.
    package static let blindness = Self(
        "3.7",
        "no silent node is removed while the manager itself may be cut off: many of its nodes fell "
            + "silent at once, or it reads records that are older than a lease", \Policy.lease)
}

extension Refusal {
    package static let frozen = RefusalReason(
        .frozen,
        .init("3.6", "no silent node is removed while half of the members are silent"),
        override: .frozen
    ) { (_, silent: [NodeID], count: Int, members: Int, lease: Duration) in
        "\(count) of \(members) nodes are silent\(among(silent)), so Muster itself may be cut off; "
            + "removal deadlines restart \(length(lease)) after enough nodes are heard again"
    }

    package static let blind = RefusalReason(
        .blind, text: Blindness.Kind.fleet.rawValue, .blindness, override: .frozen
    ) { (_, silent: UInt64, nodes: UInt64) in
        "\(silent) of the \(nodes) nodes that the manager serves fell silent at once, so the manager "
            + "itself may be cut off; removal deadlines restart one lease after enough nodes are heard "
            + "again"
    }

    package static let behindTheLog = RefusalReason(
        .blind, text: Blindness.Kind.lag.rawValue, .blindness, override: .frozen
    ) { (_, age: Duration, limit: Duration) in
        "the manager reads records that are \(length(age)) old (limit \(length(limit))); removal "
            + "deadlines restart when it has caught up"
    }

    package static let damped = RefusalReason(
        .damped,
        .init(
            "3.8",
            "a node that has lost contact too often does not count as healthy and is not removed "
                + "automatically; this starts at a score of \(FlapScore.dampedFrom) and ends below "
                + "\(FlapScore.dampedUntil), and the score halves every "
                + length(FlapScore.halfLife)), override: .damped
    ) { (_, node: NodeID, score: Int64, rest: Duration?) in
        "\(node) has lost contact too often"
            + (rest.map { " (score \(score)); it counts again in \(length($0))" } ?? "")
    }

    package static let held = RefusalReason(
        .held,
        .init(
            "7.7",
            "automation does not change a held node, and the node does not count as healthy; its full "
                + "removal delay starts again when it is released"), override: .held
    ) { (_, node: NodeID, end: Timestamp?) in "\(node) is held" + until(end) }

    package static let paused = RefusalReason(
        .paused,
        .init(
            "7.7",
            "during a pause automation only observes and requests still work; full removal delays "
                + "start again after the pause"), override: .paused
    ) { (_, end: Timestamp?) in "automation is paused" + until(end) }

    package static let standalone = RefusalReason(
        .standalone,
        .init("1.1", "without a policy Muster only records facts and sends no commands")
    ) { _ in "the cluster has no policy" }

    package static let observing = RefusalReason(
        .observing, .init("7.8", "in the mode observe, Muster only reports what it would do")
    ) { (_, node: NodeID, change: String?) in
        "the policy only observes: the \(change ?? "promotion") of \(node) needs a request"
    }

    package static let evidenceTooShort = RefusalReason(
        .evidenceTooShort,
        .init(
            "6.7",
            "the leaders must report for the whole delay, without a gap, that they have no contact",
            \Policy.removalDelay)
    ) { (place, node: NodeID, proved: Duration, needed: Duration) in
        "the leader of \(place) has had no contact with \(node) for \(length(proved)), but "
            + "\(length(needed)) are required"
    }
}
