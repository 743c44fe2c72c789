internal import MusterModel
internal import MusterTesting

/// Carries out the `syncGroup` commands of one process, one after another.
struct Copier {
    /// What the process has to say.
    enum Result {
        case synced(command: String)
        case failed(command: String)
        /// It has found data that it may not overwrite.
        case hasData
    }

    private let process: Int
    private var seenCommands: Set<String> = []
    /// The first record of each command that is not yet carried out, oldest first.
    private var orders: [PublishedCommand] = []
    /// When the first of these copies ends; nil until it has begun.
    private var end: Timestamp?

    init(process: Int) { self.process = process }

    var isCopying: Bool { end != nil }

    /// Takes a command for the name of the process, unless it is meant for another process or disk.
    mutating func receive(_ order: PublishedCommand, by own: ProcessHistory) {
        guard order.store ?? own.store == own.store, order.process ?? own.id == own.id,
            seenCommands.insert(order.id).inserted
        else { return }
        orders.append(order)
    }

    /// A process drops its copies when it leaves, or learns that it counts as synced.
    mutating func dropOrders() { (orders, end) = ([], nil) }

    /// - Parameter failures: how many copies fail without a cause, in thousandths.
    mutating func work(
        _ history: inout ClusterHistory, failures: Int, _ dice: inout SeededGenerator
    ) -> Result? {
        guard let order = orders.first else { return nil }
        let (now, own) = (history.end, history.processes[process])
        // Without `command`, the end of one copy can count for the next one.
        history.disks[own.disk].change(at: now) { if $0.kind == .copy { $0.isVouchedFor = false } }
        guard let end else {
            if history.disks[own.disk].content.kind != .empty && !order.mayOverwrite {
                orders.removeFirst()
                return .hasData
            }
            end = now + dice.time(0, dice.one(of: [500, 3000, 12_000]))
            return nil
        }
        guard end <= now else { return nil }
        orders.removeFirst()
        self.end = nil

        guard !dice.happens(perMille: failures), var copy = Self.content(servedFor: order, history)
        else { return .failed(command: order.id) }
        if history.disks[own.disk].content.kind == .data {
            history.overwrites.append((own.disk, order))
        }
        (copy.kind, copy.owner) = (.copy, own.name)
        history.disks[own.disk].change(at: now) { $0 = copy }
        history.processes[process].finishedCopies.append((now, copy.lineage))
        return .synced(command: order.id)
    }

    /// Whoever runs at the source's address serves whatever it has, so that a wrong source leads to wrong
    /// data. The exception is a process of which the manager could not know when it chose the source.
    private static func content(servedFor order: PublishedCommand, _ history: ClusterHistory)
        -> DiskHistory.Content?
    {
        let rest = history.rest(before: order.appended)
        let server =
            if let address = order.address {
                history.running.first { $0.address == address }
            } else {
                rest.nodes[order.source ?? ""].flatMap { history.holder(of: $0, at: rest.at) }
            }
        guard let server, server.isRunning, server.isAnnounced(before: rest.at) else { return nil }
        return history.disks[server.disk].content
    }
}
