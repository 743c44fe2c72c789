internal import MusterModel

/// Where a process runs. No two running processes have the same disk or the same address.
struct Machine {
    var disk: Int
    var address: String
}

extension ClusterHistory {
    /// The machine on which a node starts if nothing has happened to it: that of its last process.
    ///
    /// Without `store`, no manager can tell the disks of twins apart, so these do not return.
    mutating func usualMachine(of name: String) -> Machine {
        let stopped = processes(of: name).filter { !$0.isRunning }
        guard let last = stopped.max(by: { $0.ended ?? .zero < $1.ended ?? .zero }) else {
            return newMachine(for: name)
        }
        let keepsDisk =
            isFree(disk: last.disk) && processes.last { $0.disk == last.disk }?.name == name
            && (plan.dialect.namesDisk || !last.hasTwin)
        return Machine(
            disk: keepsDisk ? last.disk : newDisk(for: name),
            address: isFree(address: last.address) ? last.address : newAddress)
    }

    mutating func newMachine(for name: String, hasOwnData: Bool = false) -> Machine {
        Machine(disk: newDisk(for: name, hasOwnData: hasOwnData), address: newAddress)
    }

    mutating func newDisk(for name: String, hasOwnData: Bool = false) -> Int {
        var content = DiskHistory.Content(kind: hasOwnData ? .data : .empty, lineage: disks.count)
        content.isHollow = plan.dialect.hidesDisks && !processes(of: name).isEmpty
        disks.append(DiskHistory(content, at: end))
        return disks.count - 1
    }

    /// An address for the next process that no other has had.
    var newAddress: String { "host\(processes.count):7000" }

    func isFree(disk: Int) -> Bool { !disks[disk].isLost && !running.contains { $0.disk == disk } }

    func isFree(address: String) -> Bool { !running.contains { $0.address == address } }
}
