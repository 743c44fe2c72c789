internal import MusterModel

/// Decides whether the server that answers at a URL is the one of this node.
///
/// A URL in an agent's options may lead to another machine, or to several members in turn. What the
/// agent would say of that server, and the binding that it would write, would then be about another
/// node, and Muster would remove the wrong member. So the server must prove that it belongs to the
/// node: by the data on this disk, its name, its binding and its peer URL. One of them is enough, if
/// none of them names another member. Not all of them exist everywhere: the agent may not be allowed
/// to read etcd's data, nodes need not have the names of their members, and addresses change.
struct EtcdOwner: Sendable {
    /// The node of the agent, and its own peer URL.
    var node: NodeID
    var peer: String
    /// The member that the store is bound to, as `muster-node` has it.
    var known: String?
    var data: EtcdData

    enum Ownership: Hashable {
        case own
        /// The server belongs to another node: a sentence, and the option that is wrong.
        case another(String, option: String)
        /// Nothing connects the server with this node.
        case unknown(String)
    }

    /// - Parameters:
    ///   - own: what the server says of itself.
    ///   - members: the cluster's members.
    ///   - here: the members whose peer URL in the list leads to this node.
    func verdict(
        _ own: EtcdStatus, _ members: [EtcdMember], _ bindings: [UInt64: EtcdBinding],
        here: Set<UInt64>
    ) -> Ownership {
        let me = members.first { $0.id == own.member }
        let others = members.filter { $0.id != own.member }
        let (isNamed, isHere) = (me?.name == node.text, here.contains(own.member))
        let isOnDisk = isOnDisk(own.member, own.cluster)
        let isBound = bindings[own.member]?.node == node.text

        if !isOnDisk && !(isNamed && isHere) {
            if let mine = others.first(where: { self.isOnDisk($0.id, own.cluster) }) {
                return another(own, me, "this disk has the data of \(Self.title(mine))")
            }
            let isOfAnother = data.owners.allSatisfy { $0.cluster != own.cluster }
            if isOfAnother, let mine = data.owners.first {
                return another(
                    own, me,
                    "it is of the cluster \(String(own.cluster, radix: 16)), but this disk has the data of the member "
                        + "\(String(mine.member, radix: 16)) of \(String(mine.cluster, radix: 16))")
            }
        }
        if isNamed { return .own }
        // Another member with the node's name is this node's, unless an agent knows better.
        let namesake = others.first { $0.name == node.text && !(isBound && bindings[$0.id] != nil) }
        if let namesake {
            return another(
                own, me, "\(node) is \(Self.title(namesake))",
                option: isOnDisk ? "--node" : "--etcd")
        }
        if let bound = bindings[own.member], !isBound, !isOutdated(bound, others, bindings) {
            return another(
                own, me, "it belongs to the node \(bound.node), and this node is \(node)",
                option: isOnDisk ? "--node" : "--etcd")
        }
        if isOnDisk || isBound || isHere { return .own }
        if let neighbour = others.first(where: { here.contains($0.id) }) {
            return another(
                own, me, "this node's --etcd-peer \(peer) is of \(Self.title(neighbour))")
        }
        if known == String(own.member, radix: 16) { return .own }
        return .unknown(
            subject(own, me) + ", and nothing connects it with this node, \(node) at \(peer)")
    }

    private func isOnDisk(_ member: UInt64, _ cluster: UInt64) -> Bool {
        data.owners.contains(EtcdData.Owner(cluster: cluster, member: member))
    }

    /// Whether the store is bound to another member too. A store has one member, so the binding was
    /// written by an agent that used the wrong server.
    private func isOutdated(
        _ bound: EtcdBinding, _ others: [EtcdMember], _ bindings: [UInt64: EtcdBinding]
    ) -> Bool {
        others.contains { bindings[$0.id]?.store == bound.store }
    }

    private func another(
        _ own: EtcdStatus, _ me: EtcdMember?, _ reason: String, option: String = "--etcd"
    ) -> Ownership {
        .another("\(subject(own, me)), and \(reason)", option: option)
    }

    private func subject(_ own: EtcdStatus, _ me: EtcdMember?) -> String {
        "the server is " + (me.map(Self.title) ?? "the member " + String(own.member, radix: 16))
    }

    /// A member as people know it.
    static func title(_ member: EtcdMember) -> String {
        let name = member.name.isEmpty ? "" : " (\(member.name.cut(toBytes: 100)))"
        return "the member \(member.hex)\(name) at \(member.peers.joined(separator: ", "))"
    }
}
