import MusterModel

/// A type of request that Muster reads as another one, and never writes. Logs contain these types, and
/// programs may still send them.
enum OldRequestType: String, CaseIterable {
    case holdUntilBack = "muster.holdUntilBackRequested.v1"
    case holdUntilFinished = "muster.holdUntilFinishedRequested.v1"
    /// Its field `operation` says what happens to a named hold or permit.
    case claim = "muster.claimRequested.v1"
    /// The same for a named pause.
    case pauseClaim = "muster.pauseClaimRequested.v1"
    case memberList = "muster.memberListRequested.v1"

    private static let permit = Request.Action.permit(node: .zero, lasting: Claim.lengthDefault)

    private static let nodeOperations = JSONWords<Request.Action>([
        ("permit", permit), ("hold", .hold(node: .zero, lasting: Claim.lengthDefault)),
        ("finish", .finish(node: .zero, settling: Permit.Finish.settlingDefault, needsBoot: false)),
        ("release", .release(node: .zero)),
    ])

    private static let pauseOperations = JSONWords<Request.Action>([
        ("pause", .pause(lasting: Claim.lengthDefault)), ("resume", .resume),
    ])

    var messageType: MessageType { MessageType(name: rawValue, topic: .requests) }

    /// The action with which reading starts. It reads the remaining fields.
    func zero(for object: inout JSONObject) throws(JSONReadError) -> Request.Action {
        switch self {
        case .holdUntilBack, .holdUntilFinished: return Self.permit
        case .memberList: return .configure(PolicyPatch())
        case .claim, .pauseClaim:
            // A field can be read only once, so this looks at a copy.
            var copy = object
            _ = try copy.required("name")
            let operations = self == .claim ? Self.nodeOperations : Self.pauseOperations
            return try object.required("operation").word(operations)
        }
    }
}

extension MessageType {
    /// Whether it is only read, and has no schema.
    package var isOld: Bool { OldRequestType(rawValue: name) != nil }
}
