// Why a permit is not granted, or a request about one is refused.

extension MembershipRule {
    static let permitOwner = Self(
        "7.13", "a permit belongs to its owner, and others can only release it")
    fileprivate static let claims = Self(
        "7.13", "a request changes only the claim that it clearly means")
}

extension Refusal {
    package static let notReported = RefusalReason(
        .notReported,
        .init("7.11", "a permit is granted on reports that are newer than its request")
    ) { (_, nodes: [NodeID]) in
        "there is no report from \(list(nodes)) yet that is newer than the request"
    }

    package static let neededWhenBack = RefusalReason(
        .quorumAfter, text: "down",
        .init(
            "7.11",
            "a permit must still be safe if a server that is down comes back before its stop"),
        override: .alreadyDown
    ) { (place, node: NodeID) in
        "\(node) does not take part in \(place) now, but the group will need it as soon as it is back"
    }

    package static let noPermit = RefusalReason(.wrongPermit) { (_, node: NodeID, id: String?) in
        id.map { "\(node) has no permit \($0); it has ended, or was never granted" }
            ?? "\(node) has no permit of yours; it has ended, or was never granted"
    }

    /// The number is 1. It tells this reason from the others with its code.
    package static let anothersPermit = RefusalReason(.wrongPermit, .permitOwner) {
        (_, node: NodeID, _: Int, owner: String) in
        "this permit of \(node) belongs to \(owner); if that owner will not stop the node any more, release the permit by its id"
    }

    package static let nameTaken = RefusalReason(.nameTaken, .claims) {
        (_, node: NodeID?, owner: String) in
        "\(owner) has a claim with this name\(node.map { " on \($0)" } ?? ""); you are another owner, by user or by sudo, and need another name"
    }

    package static let unclearClaim = RefusalReason(.unclearClaim, .claims) {
        (_, node: NodeID?, why: String) in
        (node.map { "on \($0), " } ?? "in this cluster, ") + why
    }

    /// - Parameter why: an `Event.ReleaseReason`.
    package static let permitEnded = RefusalReason(.permitEnded) { (_, node: NodeID, why: String) in
        switch Event.ReleaseReason(rawValue: why) {
        case .diskLost: "\(node) has come back without its data, and needs a replacement"
        case .expired: "the permit has expired before \(node) was healthy again"
        case .renewed: "its owner has asked for the permit again, so the work on \(node) goes on"
        default: "somebody has released the permit before \(node) was healthy again"
        }
    }

    package static let bootUnknown = RefusalReason(.wrongPermit, text: "boot") {
        (_, node: NodeID) in
        "no agent of \(node) told the start of its machine when the permit was granted, so Muster cannot "
            + "wait for a reboot"
    }
}
