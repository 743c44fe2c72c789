// Why a list of members does not change.
extension Refusal {
    package static let noSource = RefusalReason(
        .noSource,
        .init(
            "10.2", "a node gets a copy from a member that is up and has the data",
            \Policy.concurrentSyncsPerSourceMax)
    ) { (_, node: NodeID) in "no member with the data is up and free to copy it to \(node)" }

    package static let ownData = RefusalReason(
        .ownData, .init("10.3", "a newcomer gets no copy over its own data without a request")
    ) { (_, node: NodeID) in "\(node) has data of its own, which a copy would overwrite" }

    package static let otherData = RefusalReason(
        .otherData, .init("10.3", "only a person gives up the data of the members"),
        override: .protected
    ) { (_, node: NodeID, members: Int) in
        "the data of \(node) would replace that of \(members) other \(members == 1 ? "member" : "members")"
    }

    package static let copyFailed = RefusalReason(
        .copyFailed,
        .init("10.4", "a failed copy is repeated, with the next source", \Policy.attemptsMax)
    ) { (_, node: NodeID, count: UInt32, reason: String?) in
        "the copy to \(node) has failed " + (count == 1 ? "once" : "\(count) times")
            + (reason.map { ": \($0)" } ?? "")
    }

    package static let outage = RefusalReason(
        .outage,
        .init(
            "10.6",
            "no member is removed for being down while more are missing than up, and not replaced"
        )
    ) { _ in "too many members are down" }

    package static let lastCopy = RefusalReason(
        .lastCopy,
        .init("10.7", "the last member with the data stays, unless a person accepts the loss"),
        override: .protected
    ) { (_, node: NodeID) in "no member with the data is up besides \(node)" }

    package static let newestData = RefusalReason(
        .newestData,
        .init("10.17", "the member that has run last stays, unless a person accepts the loss"),
        override: .protected
    ) { (_, node: NodeID) in
        "\(node) has run after the members that are up now, and may have newer data than they have"
    }

    package static let beingReplaced = RefusalReason(
        .beingReplaced, .init("10.20", "a member has one successor")
    ) { (_, node: NodeID, successor: NodeID) in "\(successor) is already replacing \(node)" }

    package static let excluded = RefusalReason(
        .excluded, .init("10.8", "a node that an operator has taken out returns only by request")
    ) { (_, node: NodeID) in "an operator has taken \(node) out, so it joins only by request" }

    package static let restored = RefusalReason(
        .restored, .init("10.10", "after a restore, an operator confirms who has the data")
    ) { _ in "the log was restored from a backup, and nobody has confirmed the list of members" }

    package static let onlyForRaft = RefusalReason(.onlyForRaft) { (_, instead: String) in
        "this request does not apply to a cluster whose members follow from events; \(instead)"
    }

    package static let raftReported = RefusalReason(
        .raftReported, .init("10.11", "lifecycle events cannot decide the members of a Raft group")
    ) { (_, node: NodeID) in
        "\(node) reports a Raft group, but the members of this cluster follow from events"
    }

    package static let otherKind = RefusalReason(
        .otherKind, .init("10.11", "the first node decides the kind of a cluster")
    ) { (_, node: NodeID) in
        "\(node) states a Raft group or engine, but this cluster is a list of members"
    }
}
