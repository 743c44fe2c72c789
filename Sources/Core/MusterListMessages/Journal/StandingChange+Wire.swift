package import MusterFormat
package import MusterList
package import MusterValues

extension StandingChange {
    /// All cases with zero values.
    package static let all: [Self] = [
        .restated(.zero), .watched(.zero), .saidReady, .saidUnready(reason: ""),
        .rivalAppeared(.zero), .rivalRefused, .rivalGone, .displaced(.zero), .reinstated,
        .dataUnconfirmed, .copyUnconfirmed, .dataConfirmed, .mayHaveNewestData, .drained(.zero),
        .drainEnded(.zero),
        .replacementRequested(.zero), .replacementEnded,
    ]

    /// Visits the fields of the case, which begin with its node.
    package mutating func visitCase<V: FieldVisitor>(of node: inout NodeID, _ field: inout V)
        throws(V.Failure)
    {
        switch self {
        case .restated(var profile):
            try field.kind("nodeRestated", &node, "Its running process has stated other values.")
            try profile.visit(&field)
            field.set(&self, to: .restated(profile))
        case .watched(var kind):
            try field.kind("nodeWatched", &node, "It sends heartbeats, so its silence counts.")
            try field("heartbeats", &kind, "Whether they say something about their process.")
            field.set(&self, to: .watched(kind))
        case .saidReady: try field.kind("nodeReady", &node, "It says that it is ready for traffic.")
        case .saidUnready(var reason):
            try field.kind("nodeUnready", &node, "It says that it is not ready for traffic.")
            try field("reason", &reason, default: "", "The reason in its words.")
            field.set(&self, to: .saidUnready(reason: reason))
        case .rivalAppeared(var rival):
            try field.kind("rivalAppeared", &node, "Another process waits for its name.")
            try field("rival", &rival, "That process.")
            field.set(&self, to: .rivalAppeared(rival))
        case .rivalRefused:
            try field.kind("rivalRefused", &node, "It is still heard, and keeps its name.")
        case .rivalGone: try field.kind("rivalGone", &node, "No process waits for its name.")
        case .displaced(var displacement):
            try field.kind("nodeDisplaced", &node, "Another node has its address or its disk.")
            try displacement.visit(&field)
            field.set(&self, to: .displaced(displacement))
        case .reinstated:
            try field.kind("nodeReinstated", &node, "It has its address and its disk again.")
        case .dataUnconfirmed:
            try field.kind("dataUnconfirmed", &node, "It may have lost its data without saying so.")
        case .copyUnconfirmed:
            try field.kind("copyUnconfirmed", &node, "Its copy is one of unconfirmed data.")
        case .dataConfirmed: try field.kind("dataConfirmed", &node, "It has the data.")
        case .mayHaveNewestData:
            try field.kind("newestDataAbsent", &node, "It may have writes that no source has.")
        case .drained(var drain):
            try field.kind("memberDrained", &node, "It gets no traffic until somebody releases it.")
            try drain.visit(&field)
            field.set(&self, to: .drained(drain))
        case .drainEnded(var id):
            try field.kind("memberDrainEnded", &node, "A drain of the node has ended.")
            try field("claim", &id, "Its id.")
            field.set(&self, to: .drainEnded(id))
        case .replacementRequested(var replacement):
            try field.kind(
                "replacementRequested", &node, "It is removed when another node has the data.")
            try replacement.visit(&field)
            field.set(&self, to: .replacementRequested(replacement))
        case .replacementEnded:
            try field.kind("replacementEnded", &node, "Its replacement has failed, and it stays.")
        }
    }
}

extension Rival: WireObject {
    package static var zero: Self { Self(LifecycleEvent(.nodeUp, of: .zero), at: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try nodeUp.visit(&field)
        try place.visit(&field)
        try field("refused", &isRefused, default: false, "Whether the holder was heard since.")
    }
}

extension LogPlace: WireObject {
    package static var zero: Self { Self(partition: 0, time: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("partition", &partition, "The partition of the event.")
        try field("offset", &offset, default: .zero, "Its offset.")
        try field("appended", &time, "When the log has taken it.")
    }
}

extension Statement: WireObject {
    package static var zero: Self { Self(node: .zero, kind: .nodeDown, mark: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("event", &kind, "The kind of the event.")
        try mark.visit(&field)
    }
}

extension Displacement: WireObject {
    package static var zero: Self { Self(by: .zero, from: .zero, since: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("by", &by, "The other node.")
        try field("from", &from, "What both have.")
        try field("since", &since, "When the other node got it.")
    }
}

extension Replacement: WireObject {
    package static var zero: Self { Self(successor: .zero, request: .zero, acceptsLoss: false) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("with", &successor, "The node that takes its place.")
        try field("request", &request, "The id of the request.")
        try field("acceptsLoss", &acceptsLoss, default: false, "Whether data may be given up.")
    }
}

extension HeartbeatKind: WireWord { package static let words = JSONWords<Self>() }
extension Displacement.Object: WireWord { package static let words = JSONWords<Self>() }
extension NotReady: WireWord { package static let words = JSONWords<Self>() }
