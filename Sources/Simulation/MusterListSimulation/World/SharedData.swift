internal import MusterModel

/// The data of a service: who writes, and whose disks get the writes.
///
/// Members that run at the same time have each other's writes, as rule 10.17 assumes. So a member that was
/// down lacks the writes of that time until it runs beside one that has them.
///
/// No manager can know of a death before a `nodeDown` or the silence shows it. So a write is not protected if
/// a member has missed it in that time. Neither is a write that a dead member could not pass on before its
/// `nodeDown` came. It stays protected if only silence ends that member, because the last heartbeat dates the death.
struct SharedData {
    /// The dead processes that may still count as up.
    private var unnoticed: [(process: Int, isReported: Bool)] = []
    /// The disks that have got the last write.
    private var lastWriters: [Int] = []

    /// - Parameter isReported: whether a `nodeDown` about the process follows.
    mutating func noteDeath(of process: Int, isReported: Bool) {
        unnoticed.append((process, isReported))
    }

    /// Lets the running members exchange their writes.
    func share(_ history: inout ClusterHistory) {
        let disks = history.running.filter { Self.serves($0, history) }.map(\.disk)
        if disks.isEmpty { return }
        let writes = disks.reduce(into: Set<Int>()) {
            $0.formUnion(history.disks[$1].content.writes)
        }
        for disk in disks { history.disks[disk].change(at: history.end) { $0.writes = writes } }
        for (number, isReported) in unnoticed
        where Self.serves(history.processes[number], history) {
            let own = history.disks[history.processes[number].disk].content.writes
            history.unprotectedWrites.formUnion(
                isReported ? writes.symmetricDifference(own) : writes.subtracting(own))
        }
    }

    /// At a rest, the nodes learn from `members` whose data counts, and the service writes.
    mutating func follow(_ rest: ClusterHistory.Rest, _ history: inout ClusterHistory) {
        guard history.plan.hasData else { return }
        var owners: [Int: String] = [:]
        var hasWriter = false
        for member in history.members where member.isSynced {
            guard let holder = history.holder(of: member.node) else { continue }
            guard holder.isRunning || history.disks[holder.disk].content.owner == holder.name
            else { continue }
            owners[holder.disk] = holder.name
            hasWriter = hasWriter || member.isUp && holder.isRunning
        }
        for disk in history.disks.indices {
            history.disks[disk].change(at: rest.at) { content in
                content.owner = owners[disk]
                if content.owner != nil { content.kind = .data }
            }
        }
        unnoticed.removeAll { Self.isNoticed(history.processes[$0.process], history) }

        let writers = history.running.filter { Self.serves($0, history) }.map(\.disk)
        guard hasWriter, unnoticed.isEmpty, writers != lastWriters else { return }
        lastWriters = writers
        let write = history.writeTimes.count
        history.writeTimes.append(rest.at)
        for disk in writers { history.disks[disk].change(at: rest.at) { $0.writes.insert(write) } }
    }

    private static func serves(_ process: ProcessHistory, _ history: ClusterHistory) -> Bool {
        let content = history.disks[process.disk].content
        return content.owner == process.name && !content.isHollow
    }

    private static func isNoticed(_ dead: ProcessHistory, _ history: ClusterHistory) -> Bool {
        guard let record = history.nodes[dead.name], record.isSynced else { return true }
        if history.holder(of: dead.name)?.number == dead.number { return !record.isUp }
        return record.rival.map(dead.matches) != true
    }
}
