internal import MusterAgent
internal import MusterRuntime

/// Where can the agent read the snapshots and the log of its running server?
///
/// With `--wal-dir`, the log is usually on another disk, outside of the agent's `--data`. The open files of
/// the server then lead to it. The agent only reads there.
struct EtcdRaftFiles {
    let snapshots: String
    let log: String

    /// Nil unless the log names this member as its owner. It blocks while it reads the disk.
    init?(of member: UInt64, in folder: NodeFolder) {
        guard let disk = try? EtcdDisk(in: folder.path, of: folder.mark) else { return nil }
        if let place = disk.place, disk.owner?.member == member {
            (snapshots, log) = (
                "\(folder.path)/\(place.member)/snap", "\(folder.path)/\(place.logFolder)"
            )
            return
        }
        let own = EtcdData(in: folder.path).snapshotFolders
        for process in own.isEmpty ? [] : ProcessTable.processes(named: "etcd") {
            let folders = ProcessTable.foldersOfOpenFiles(of: process)
            let used = own.first { path in folders.contains { LocalFile.areSameFolder(path, $0) } }
            guard let used,
                let found = folders.first(where: { EtcdLog(in: $0)?.owner?.member == member })
            else { continue }
            (snapshots, log) = (used, found)
            return
        }
        return nil
    }
}
