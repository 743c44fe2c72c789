internal import MusterCommandLine
package import MusterFindings
internal import MusterModel

extension AvoidedNode.Kind: ResultConvertible {}

extension AvoidedNode: ResultObject {
    /// Why its last attempt failed, with the words of its engine.
    package var reason: String { distrust.refusal.sentenceWithCode }

    var sentence: String {
        let what = kind == .replicas ? "get a replica" : "take over as a leader"
        let next =
            isOnTrial
            ? "Muster is trying the node again, so nothing has to be done"
            : "Muster tries again after \(Messages.moment(distrust.until))"
        let purpose = kind == .leaderships ? "Muster wanted to spread the leaders evenly, but " : ""
        return "\(purpose)\(Messages.failures(of: node, distrust, to: what)); \(next)"
    }

    package static let form = ResultForm<AvoidedNode>([
        .init("node", "the node's name") { $0.node },
        .init("kind", "what it does not get", title: "gets no") { $0.kind },
        .init("failures", "how many attempts have failed in a row") { Int($0.distrust.count) },
        .init("until", "the end of its pause; absent while its trial runs") {
            $0.isOnTrial ? nil : $0.distrust.until
        },
        .init("reason", "why its last attempt failed", .hidden) { $0.reason },
        .init("reasonLabel", "the same for people", title: "reason") {
            Messages.withCodeBeside($0.reason)
        },
    ])
}
