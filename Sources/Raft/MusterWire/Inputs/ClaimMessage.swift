import MusterModel

/// A request about a named claim, as it is sent. It has types of its own, because managers before 0.46
/// would ignore a name in the other types.
struct ClaimMessage {
    private enum NodeOperation: String, CaseIterable, WireWord {
        case permit, hold, finish, release

        static let words = JSONWords(allCases.map { ($0.rawValue, $0) })
    }

    private enum PauseOperation: String, CaseIterable, WireWord {
        case pause, resume

        static let words = JSONWords(allCases.map { ($0.rawValue, $0) })
    }

    private var name: RequestID
    private var node: NodeID?
    private var onNode = NodeOperation.release
    private var onCluster = PauseOperation.resume
    private var lasting: Duration?
    private var settling: Duration?
    private var needsBoot = false

    init(_ name: RequestID, _ action: Request.Action) {
        self.name = name
        node = action.node
        switch action {
        case .permit(_, let length): (onNode, lasting) = (.permit, length)
        case .hold(_, let length): (onNode, lasting) = (.hold, length)
        case .finish(_, let time, let boot): (onNode, settling, needsBoot) = (.finish, time, boot)
        case .pause(let length): (onCluster, lasting) = (.pause, length)
        case .release, .resume: break
        default: preconditionFailure("not about a named claim: \(action)")
        }
    }

    var action: Request.Action { .named(name, unnamed) }

    private var unnamed: Request.Action {
        let lasting = lasting ?? Claim.lengthDefault
        guard let node else { return onCluster == .pause ? .pause(lasting: lasting) : .resume }
        return switch onNode {
        case .permit: .permit(node: node, lasting: lasting)
        case .hold: .hold(node: node, lasting: lasting)
        case .finish:
            .finish(
                node: node, settling: settling ?? Permit.Finish.settlingDefault,
                needsBoot: needsBoot)
        case .release: .release(node: node)
        }
    }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        if var subject = node {
            try field.kind(
                "muster.claimRequested.v1", &subject,
                "Begin, renew or end a named permit or hold of a node.")
            node = subject
            try field("operation", &onNode, "The command of the same name explains it.")
            try field(
                "settling", &settling,
                "For finish: how long the server must run without a stop; absent: 30 s.")
            try field(
                "needsBoot", &needsBoot, default: false,
                "For finish: whether the machine must have booted.")
        } else {
            field.kind(
                "muster.pauseClaimRequested.v1", "Begin, renew or end a named pause of automation.")
            try field("operation", &onCluster, "The command of the same name explains it.")
        }
        try field("name", &name, "What the owner calls the work.")
        try field(
            "lasting", &lasting, "How long the claim lasts, at most 86,400,000; absent: an hour.")
    }
}
