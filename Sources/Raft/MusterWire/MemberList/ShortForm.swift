internal import MusterModel

/// The form of a message that needs only `cluster` and `node`.
///
/// A reader does not know the kind of the cluster. So a message has its short form if it lacks a member
/// of the full form, and the manager quarantines it if the cluster is a Raft cluster.
struct ShortForm {
    /// The content with which reading starts.
    let zero: InputMessage.Content
    /// What the full form requires besides.
    let fullMembers: [StaticString]

    /// Nil if messages with this content have only one form.
    init?(of full: InputMessage.Content) {
        switch full {
        case .fact(.nodeUp): self.init(.nodeUp)
        case .fact(.nodeLeaving): self.init(.nodeLeaving)
        case .fact(.synced): self.init(.synced)
        case .fact(.syncFailed): self.init(.syncFailed)
        case .heartbeat(var heartbeat):
            heartbeat.isShort = true
            self.init(zero: .heartbeat(heartbeat), Self.fullMembers(of: nil))
        case .fact, .request, .report: return nil
        }
    }

    private init(_ kind: LifecycleEvent.Kind) {
        let zero = InputMessage.Content.fact(.lifecycle(LifecycleEvent(kind, of: .zero)))
        self.init(zero: zero, Self.fullMembers(of: kind))
    }

    private init(zero: InputMessage.Content, _ fullMembers: [StaticString]) {
        self.zero = zero
        self.fullMembers = fullMembers
    }

    /// Empty for a message without a full form.
    ///
    /// - Parameter kind: nil for a heartbeat.
    private static func fullMembers(of kind: LifecycleEvent.Kind?) -> [StaticString] {
        switch kind {
        case nil: ["store", "start", "boot"]
        case .nodeUp: ["store", "start", "boot", "role", "blank", "groupsVersion", "groups"]
        case .nodeLeaving: ["store", "start", "reason"]
        case .synced: ["store", "start", "group", "index"]
        case .syncFailed: ["store", "start", "group", "reason", "retryable"]
        case .nodeDown, .nodeReady, .nodeUnready: []
        }
    }

    /// A message that lists Raft groups has no short form, so its publisher learns of a mistake at once.
    var markOfRaft: StaticString? {
        if case .fact(.lifecycle(let event)) = zero, event.kind == .nodeUp { "groups" } else { nil }
    }

    /// Whether the data has this form.
    func isForm(of data: JSONObject) -> Bool {
        var object = data
        return markOfRaft.flatMap { object.member($0) }?.isNull ?? true
            && Self.missingMember(of: fullMembers, in: data) != nil
    }

    /// The first member of the full form that the data lacks; nil if it has all.
    private static func missingMember(of fullMembers: [StaticString], in data: JSONObject)
        -> StaticString?
    {
        var data = data
        return fullMembers.first { data.member($0)?.isNull ?? true }
    }

    /// Why a Raft cluster refuses this data; nil if it does not.
    static func objection(to message: InputMessage, data: JSONValue, isStructured: Bool)
        throws(JSONReadError)
        -> RaftObjection?
    {
        guard message.needsMemberList else { return nil }
        let kind: LifecycleEvent.Kind? =
            if case .fact(.lifecycle(let event)) = message.content { event.kind } else { nil }
        let member = missingMember(of: fullMembers(of: kind), in: try data.object())
        return RaftObjection(
            kind: kind, missingMember: member?.description, isStructured: isStructured)
    }
}

/// Why a Raft cluster refuses a message in its short form. The sentence is made only if one does.
package struct RaftObjection: Hashable, Sendable {
    /// Nil for a heartbeat.
    fileprivate let kind: LifecycleEvent.Kind?
    /// Nil for a message without a full form, such as `nodeDown`.
    fileprivate let missingMember: String?
    fileprivate let isStructured: Bool

    package var error: JSONReadError {
        let reason = "this is a Raft cluster, and only a list of members accepts that"
        guard let missingMember else {
            return JSONReadError(
                sentence: "the event is a \(kind?.rawValue ?? "heartbeat"); \(reason)")
        }
        return JSONReadError(
            sentence: "the field \"\(missingMember)\" is missing; \(reason)",
            pointer: (isStructured ? "/data/" : "/") + missingMember)
    }
}
