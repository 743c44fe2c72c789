// Why a request is refused, whatever its groups are like.

extension MembershipRule {
    fileprivate static let engine = Self("1.9", "agents report which changes their engine supports")
}

extension Refusal {
    package static let expired = RefusalReason(
        .expired, .init("7.2", "a request is not carried out after the end of its validity")
    ) { (_, age: Duration, limit: Duration) in
        "the request was sent \(length(age)) ago and was valid for \(length(limit))"
    }

    package static let changed = RefusalReason(
        .changed,
        .init("7.3", "a request can name the version of the membership that it requires")
    ) { (_, now: MembershipVersion, wanted: MembershipVersion) in
        "the membership has version \(now), but the request is for version \(wanted)"
    }

    package static let duplicate = RefusalReason(.duplicate) { _ in
        "the id of the request was used before"
    }

    // MARK: Names

    package static let unknownNode = RefusalReason(.unknownNode) { (_, node: NodeID) in
        "there is no node \(node)"
    }

    package static let unknownGroup = RefusalReason(.unknownGroup) { place in
        "there is no group \(place)"
    }

    package static let notMember = RefusalReason(.notMember) { (place, node: NodeID) in
        "\(node) is not a member" + place.addition
    }

    package static let alreadyMember = RefusalReason(.alreadyMember) { (place, node: NodeID) in
        "\(node) is already a member" + place.addition
    }

    // MARK: Values

    package static let invalidPolicy = RefusalReason(.invalidPolicy) { (_, why: String) in why }

    package static let outOfRange = RefusalReason(.outOfRange) {
        (_, wanted: Int64, limit: Duration) in
        "a hold or a pause can last from 1 ms to \(length(limit)), not \(length(milliseconds: wanted))"
    }

    package static let tooLarge = RefusalReason(.outOfRange) { (_, why: String) in
        "the decision about the request is too large: \(why)"
    }

    package static let unsupported = RefusalReason(.unsupported, .engine) {
        (place, node: NodeID?, what: String?) in
        switch (node, what) {
        case (_, "demote"):
            "the engine of \(place) cannot turn a voter into a learner; remove "
                + "\(node?.text ?? "the node") and add it as a replica"
        case (let node?, _) where place.group == nil:
            "\(node) cannot do that" + (what.map { ": \($0)" } ?? "")
        case (nil, let reason?) where place.group == nil: reason
        default:
            "the engine of \(place) does not support this change" + (what.map { " (\($0))" } ?? "")
        }
    }

    // MARK: Changes that a request is about

    package static let nothingToCancel = RefusalReason(.nothingToCancel) { (_, node: NodeID) in
        "no change of \(node) is planned or in progress"
    }

    package static let noMove = RefusalReason(.nothingToCancel) { place in
        "no move of \(place) is in progress"
    }

    package static let diskTooFull = RefusalReason(
        .unsupported, .init("8.8", "no move fills a disk beyond a limit", \Policy.diskUseMax)
    ) { (place, node: NodeID, bytes: UInt64, room: UInt64, percent: UInt32) in
        "\(node) has room for \(byteCount(room)) until its disk is \(percent) % full"
            + (bytes == 0 ? "" : ", and \(place) has \(byteCount(bytes))")
    }

    package static let tooLate = RefusalReason(
        .tooLate,
        .init("7.6", "a removal can be cancelled until the first command to remove the node")
    ) { (_, node: NodeID) in "the change of \(node) has gone too far to be cancelled" }

    package static let notHeld = RefusalReason(.notHeld) { (_, node: NodeID?) in
        node.map { "\($0) is not held" } ?? "automation is not paused"
    }

    package static let notStalled = RefusalReason(.notStalled) { (_, node: NodeID) in
        "\(node) has no stalled change"
    }

    /// - Parameter why: why the proposal ended; nil if there was none.
    package static let noProposal = RefusalReason(
        .noProposal, .init("7.8", "a proposal can be approved only while its reason still applies")
    ) { (_, _: [NodeID], id: SequenceNumber, why: String?) in
        "there is no proposal \(id) to approve" + (why.map { ": \($0)" } ?? "")
    }

    // MARK: Nodes to forget

    package static let stillUp = RefusalReason(.notGone, text: "up") { (_, node: NodeID) in
        "\(node) is up; only a node that is down can be forgotten"
    }

    package static let stillMember = RefusalReason(.notGone, text: "member") { (_, node: NodeID) in
        "\(node) is a member; remove it first"
    }

    package static let maybeMember = RefusalReason(.notGone, text: "unseen") {
        (place, node: NodeID) in
        "the members of \(place) are not known yet, so \(node) may be one of them"
    }
}

extension Refusal.Place {
    /// ` of g1`; empty for the whole cluster.
    fileprivate var addition: String { group == nil ? "" : " of \(self)" }
}
