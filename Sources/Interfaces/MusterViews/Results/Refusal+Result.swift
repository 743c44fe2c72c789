internal import MusterCommandLine
package import MusterModel

extension Refusal: ResultObject {
    package static let form = ResultForm<Refusal>([
        .init("code", "the code of the reason, for programs") { $0.code },
        .init("sentence", "the description of the reason, for people") { Messages.sentence($0) },
    ])
}

extension Proof: ResultObject {
    package static let form = ResultForm<Proof>([
        .init("group", "the group to change") { $0.group },
        .init("change", "the kind of change") { $0.change },
        .init("node", "the member to change", .wide) { $0.node },
        .init("voters", "the voters of the last committed configuration") { $0.voters },
        .init("healthy", "the healthy voters") { $0.healthy },
        .init("needed", "number of voters that are a majority", .hidden) { $0.needed },
        .init("votersAfter", "number of voters after the change", .hidden) { $0.votersAfter },
        .init("healthyAfter", "number of healthy voters after the change", .hidden) {
            $0.healthyAfter
        },
        .init("neededAfter", "number of voters that are a majority after the change", .hidden) {
            $0.neededAfter
        },
        .init("now", "the healthy voters before the change, as text") {
            majority(healthy: $0.healthy.count, of: $0.voters.count, needed: Int($0.needed))
        },
        .init("after", "the healthy voters after the change, as text") {
            majority(
                healthy: Int($0.healthyAfter), of: Int($0.votersAfter), needed: Int($0.neededAfter))
        },
        .init("floor", "the number of voters that must remain", title: "minimum") { $0.floor },
        .init("leader", "the leader whose observation was used", .wide) { $0.leader },
        .init("term", "the Raft term", .wide) { $0.term },
        .init("version", "the version of the configuration: TERM.INDEX", .wide) { $0.version },
        .init("age", "the age of the leader's observation", .wide) { $0.age },
        .init("verdict", "allowed, or the code of the refusal", tones: ["allowed": .good]) {
            $0.refusal?.code.rawValue ?? "allowed"
        },
        .init("consequence", "the effect of a failure after the change") {
            // The stop of a removed server needs no majority, so its numbers may be from an election.
            $0.change == .stop && $0.refusal == nil && $0.healthyAfter < $0.neededAfter
                ? "none, because the server is no member"
                : Messages.tolerance(healthy: Int($0.healthyAfter), needed: Int($0.neededAfter))
        },
        .init("refusal", "the reason why the change is not allowed", .hidden) { $0.refusal },
        .init("overridden", "the policies that the request overrides", .hidden) {
            $0.overridden.map(\.rawValue)
        },
    ])

    /// `2 of 3 ok`, or `1 of 3, 2 needed`.
    private static func majority(healthy: Int, of voters: Int, needed: Int) -> String {
        "\(healthy) of \(voters)" + (healthy >= needed ? " ok" : ", \(needed) needed")
    }
}
