// What an engine cannot tell, and the groups that it places itself.

extension MembershipRule {
    fileprivate static let protection = Self(
        "4.10",
        "no removal, stop, hold or wipe may cost a protected group its majority or its last copy")
}

extension Refusal {
    package static let evidenceMissing = RefusalReason(
        .evidenceMissing,
        .init("2.9", "Muster does nothing that rests on a value which the engine cannot tell")
    ) { (place, node: NodeID, value: String) in
        value == MissingEvidence.Value.contactAge.rawValue
            ? "the leader of \(place) cannot tell whether it still reaches \(node), so only a request removes it"
            : "the engine of \(place) cannot tell which members have caught up; change \(node) with its own tools"
    }

    package static let protectedQuorum = RefusalReason(
        .protectedQuorum, .protection, override: .protected
    ) {
        (_, node: NodeID, names: String) in
        names.isEmpty
            ? "the server of \(node) runs, but no agent tells which protected groups it has; start or repair its agent"
            : "without \(node), too few copies of these protected groups work: \(names)"
    }

    package static let protectedCopy = RefusalReason(
        .protectedCopy, .protection, override: .protected
    ) {
        (_, node: NodeID, names: String) in
        "these protected groups cannot do without their copy on \(node): \(names); move or replicate them "
            + "with the tools of the engine"
    }
}
