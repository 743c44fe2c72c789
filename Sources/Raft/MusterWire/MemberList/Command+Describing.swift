package import MusterList
package import MusterModel

extension Command {
    /// - Parameter moment: when the command was issued.
    package init(describing action: ListCommand.Action, of node: NodeID, at moment: Timestamp) {
        func command(_ action: Action, _ store: StoreID?, _ address: String, attempt: UInt32 = 1)
            -> Command
        {
            var command = Command(
                action: action, group: ListDescription.group, node: node, store: store ?? .unknown,
                executor: NodeIdentity(node), require: nil, notAfter: moment, attempt: attempt)
            command.address = address
            return command
        }
        switch action {
        case .syncGroup(let order):
            self = command(
                .syncGroup(source: order.source, scope: .full), order.store, order.address,
                attempt: order.attempt)
            (overwrites, process) = (order.overwrites, order.process)
        case .addMember(let change):
            self = command(.addMember(as: .voter), change.store, change.address)
            version = change.version
        case .removeMember(let change):
            self = command(.removeMember, change.store, change.address)
            version = change.version
        }
    }
}
