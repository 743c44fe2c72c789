package import MusterModel

/// The disks of the brokers, as their agents have recorded them in global parameters of RabbitMQ.
///
/// A backup of the definitions may bring any earlier parameter back at any time. `rabbitmqctl` leaves
/// out the names that begin with `internal`, but the HTTP API of most releases does not. So each disk has
/// a parameter of its own, which no backup overwrites, and the one of the current disk wins.
package struct DiskRecords: Hashable, Sendable {
    package var all: [Record]

    /// One parameter.
    package struct Record: Hashable, Sendable {
        package var form: Form
        package var node: NodeID
        package var store: StoreID

        package init(_ form: Form, _ node: NodeID, _ store: StoreID) {
            self.form = form
            self.node = node
            self.store = store
        }
    }

    /// What a parameter is named after. The names are those of the broker's module.
    package enum Form: String, Sendable {
        case disk
        /// Agents of earlier versions know only this one. It is kept while such an agent needs it.
        case broker
    }

    /// A change of the parameters.
    package enum Edit: Hashable, Sendable {
        case write(Record), delete(Record)
    }

    /// The store that Muster knows of a node now; nil if it does not know the node.
    package typealias Stores = (NodeID) -> StoreID?

    package init(_ all: [Record]) { self.all = all }

    /// The disk on which each broker has its members of queues.
    package func disks(current: Stores) -> SortedMap<NodeID, StoreID> {
        var disks = SortedMap<NodeID, StoreID>()
        for record in credible(current) {
            guard let store = current(record.node) else { continue }
            // Only the agent of the current store can have written that store.
            if disks[record.node] == nil || record.store == store {
                disks[record.node] = record.store
            }
        }
        return disks
    }

    /// Whether an agent of this version has recorded a disk of the broker.
    func isUpgraded(_ node: NodeID) -> Bool { all.contains { $0.node == node && $0.form == .disk } }

    /// What has to be done so that all agents know this disk of a broker, in order.
    ///
    /// - Parameter brokers: all brokers that may have members of queues.
    package func edits(
        recording store: StoreID, of own: NodeID, among brokers: [NodeID], current: Stores
    ) -> [Edit] {
        let others = credible(current).filter { $0.node != own && brokers.contains($0.node) }
        var wanted = [Record(.disk, own, store)]
        if others.contains(where: { !isUpgraded($0.node) }) {
            wanted.append(Record(.broker, own, store))
        }
        // A write replaces the parameter that is named after the broker.
        let old = all.filter { record in
            !others.contains(record) && !wanted.contains(record)
                && !(record.form == .broker && wanted.contains(Record(.broker, record.node, store)))
        }
        // Those of a backup leave first, because they would be credible beside a current one.
        return old.filter { $0.node != own }.map(Edit.delete)
            + wanted.filter { !all.contains($0) }.map(Edit.write)
            + old.filter { $0.node == own }.map(Edit.delete)
    }

    /// All records, unless none names a current store. Then all are from a backup: the brokers cannot
    /// all have lost their disks and kept the parameters.
    private func credible(_ current: Stores) -> [Record] {
        all.contains { current($0.node) == $0.store } ? all : []
    }
}
