internal import MusterModel

/// A classic queue on a broker, which somebody expects to outlive its clients.
struct ClassicQueue: Hashable, Sendable {
    var kind: GroupKind
    var name: QueueName
    /// Its broker, and those with a mirror that could take over.
    var nodes: [NodeID]

    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(4)
        kind = try GroupKind(fields[0])
        name = try QueueName(fields[1], fields[2])
        nodes = try fields[3].nodes()
    }

    var protected: ProtectedGroups { kind.group(name, copies: nodes, needed: 1) }
}
