import MusterModel

/// A type of request that Muster reads as another one, and never writes. Logs contain these types, and
/// programs may still send them.
enum OldRequestType: String, CaseIterable {
    case holdUntilBack = "muster.holdUntilBackRequested.v1"
    case holdUntilFinished = "muster.holdUntilFinishedRequested.v1"

    var messageType: MessageType { MessageType(name: rawValue, topic: .requests) }

    /// The action with which reading starts.
    var zero: Request.Action { .permit(node: .zero, lasting: Claim.lengthDefault) }
}

extension MessageType {
    /// Whether it is only read, and has no schema.
    package var isOld: Bool { OldRequestType(rawValue: name) != nil }
}
