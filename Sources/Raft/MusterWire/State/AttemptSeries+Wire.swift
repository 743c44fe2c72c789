package import MusterModel

extension AttemptSeries: WireObject {
    package static let shape = SchemaShape(
        "repetition", "A series of beginnings of the same change.")
    package static var zero: AttemptSeries {
        AttemptSeries(.balance, at: .zero, after: nil, Policy())
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "kind", &aim.kind, "The kind of change; absent for moves that improve the balance.")
        try field("node", &aim.node, "The node that is changed, or that gives its replica up.")
        try field("count", &count, "How often it has begun.")
        try field("since", &since, "The first beginning.")
        try field("last", &last, "The last beginning or end.")
        try field(
            "tried", &tried, default: [],
            "The nodes that could not take the replica, the latest last.")
    }
}
