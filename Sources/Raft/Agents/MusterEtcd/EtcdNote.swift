/// Something that agents keep in etcd's keys for each other. It changes no member and no key of a client.
package enum EtcdNote: Hashable, Sendable {
    /// Which disk the node's own member has.
    case bind(member: UInt64, EtcdBinding)
    /// The same for a member whose adding agent has crashed before it could write that.
    case bindExpected(member: UInt64, EtcdBinding, peer: String)
    /// Deletes a binding that is wrong. The member's own agent then binds it.
    case unbind(member: UInt64)
    /// The HTTP address of the node's own member, which the server at `source` has to write.
    case place(member: UInt64, String, source: String)
    /// Counts a restore. The backup names the disks from before it, so these members lose their bindings first.
    case restore(counter: String, members: [UInt64])
}
