import MusterModel
import MusterTesting

/// The half-broken nodes of a script's world, its disks and the sizes of its groups.
struct ScriptHardware {
    enum Defect: String, CaseIterable {
        /// It is not accepted as a new member.
        case rejects
        /// Its new members get no entries.
        case stalls
        /// Its learners get half of the entries.
        case slow
        /// Its snapshots begin again every 30 seconds.
        case restarts
        /// It loses each leadership after some seconds.
        case shaky
    }

    var defects: [NodeID: Defect] = [:]
    /// The size of each disk, and what others use of it.
    var disks: [NodeID: (total: UInt64, others: UInt64)] = [:]
    var sizes: [GroupID: UInt64] = [:]
    /// How long the snapshot of a group takes. Meanwhile a learner has no entries. It reports
    /// bytes, except while it installs the snapshot in the last ten seconds.
    var snapshots: [GroupID: Duration] = [:]
    /// The largest part of each disk that was used after a replica had arrived, in percent.
    var fullest: [NodeID: UInt64] = [:]
    /// The most learners that there were at a time, in the cluster and on one node.
    var learnersMost = (all: 0, onNode: 0)
}

extension ScriptRunner {
    /// `defect n4 DEFECT|none`, `space n4 TOTAL [OTHERS]` and `size g1 SIZE` in
    /// gigabytes, `snapshot g1 900s`.
    ///
    /// - Returns: false if the command is of another kind.
    mutating func performOnHardware(_ command: String, _ words: [String]) throws -> Bool {
        let bytes = words.dropFirst().compactMap { UInt64($0) }.map { $0 << 30 }
        switch command {
        case "defect":
            world.hardware.defects[NodeID(unchecked: words[0])] = .init(rawValue: words[1])
        case "space":
            world.hardware.disks[NodeID(unchecked: words[0])] = (
                bytes[0], bytes.dropFirst().first ?? 0
            )
        case "size": world.hardware.sizes[GroupID(unchecked: words[0])] = bytes[0]
        case "snapshot":
            world.hardware.snapshots[GroupID(unchecked: words[0])] = try Self.duration(words[1])
        default: return false
        }
        return true
    }
}

extension ScriptWorld {
    /// The groups that have the node as a member.
    func replicas(on node: NodeID) -> [GroupID] {
        groups.filter { $0.value.members[node] != nil }.map(\.key)
    }

    func space(of node: NodeID) -> DiskSpace? {
        guard let disk = hardware.disks[node] else { return nil }
        let here = replicas(on: node).filter {
            groups[$0]?.members[node]?.store == nodes[node]?.identity.store
        }
        let used = here.reduce(disk.others) { $0 + (hardware.sizes[$1] ?? 0) }
        return DiskSpace(free: disk.total.saturating(minus: used), total: disk.total)
    }

    /// The last entry that a member can have now.
    func reach(of node: NodeID, in name: GroupID) -> UInt64 {
        guard let group = groups[name], let seat = group.members[node],
            seat.role == .learner || seat.match == 0
        else { return .max }
        if hardware.defects[node] == .stalls || snapshot(of: name, on: node) != nil { return 0 }
        return hardware.defects[node] == .slow ? group.commit / 2 : .max
    }

    /// The progress of a snapshot that the node receives; nil if it receives none.
    func snapshot(of name: GroupID, on node: NodeID) -> CopyProgress? {
        guard let length = hardware.snapshots[name], groups[name]?.members[node]?.role == .learner,
            let added = issued.last(where: {
                $0.command.group == name && $0.command.action.name == "addMember"
            })?.at,
            now < added + length
        else { return nil }
        return CopyProgress(group: name, bytes: UInt64((now - added).milliseconds), bytesTotal: nil)
    }

    /// What the node says about the snapshots that it receives.
    func copies(on node: NodeID) -> [CopyProgress] {
        hardware.snapshots.sorted { $0.key < $1.key }.compactMap { name, length in
            guard var copy = snapshot(of: name, on: node), copy.bytes + 10_000 < length.milliseconds
            else { return nil }
            if hardware.defects[node] == .restarts { copy.bytes %= 30_000 }
            return copy
        }
    }

    /// Reports the failure of a command that would add a node that rejects.
    mutating func rejectsForLackOfSpace(_ command: Command, _ id: CommandID) -> Bool {
        guard case .addMember = command.action, hardware.defects[command.node] == .rejects else {
            return false
        }
        let report = CommandReport(command: id, executor: command.executor, detail: "no space left")
        take(
            .fact(
                .commandFailed(
                    report, CommandFailure(code: .rejected, retryable: false, leaderHint: nil))))
        return true
    }

    /// Notes the extremes after a new member was added.
    mutating func noteLearner(on node: NodeID) {
        let learners = groups.values.flatMap {
            $0.members.filter { $0.value.role == .learner }.map(\.key)
        }
        let most = hardware.learnersMost
        hardware.learnersMost = (
            max(most.all, learners.count), max(most.onNode, learners.count { $0 == node })
        )
        guard let space = space(of: node) else { return }
        hardware.fullest[node] = max(hardware.fullest[node] ?? 0, space.used * 100 / space.total)
    }

    /// What happens to defective leaders in a second, and what agents report about space.
    mutating func runHardware(second: Int64) {
        for (name, group) in groups
        where second % 7 == 0 && hardware.defects[group.leader] == .shaky {
            let other = group.members.first { $0.value.role == .voter && $0.key != group.leader }
            if let other { groups.update(name) { $0.lead(other.key) } }
        }
        guard second % 20 == 0, !hardware.disks.isEmpty || !hardware.sizes.isEmpty else { return }
        for (node, up) in nodes where !silent.contains(node) {
            var report = GroupsReport(observer: up.identity, groups: [])
            report.space = space(of: node)
            report.sizes = replicas(on: node).compactMap { group in
                hardware.sizes[group].map { ReplicaSize(group: group, bytes: $0) }
            }
            take(.fact(.groupObserved(report)))
        }
    }
}
