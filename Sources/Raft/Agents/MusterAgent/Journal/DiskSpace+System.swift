internal import Glibc
package import MusterModel

extension DiskSpace {
    /// The space of the file system with that path, for the agent's user; nil if the system does not tell.
    package init?(of path: String) {
        var state = statvfs()
        guard statvfs(path, &state) == 0, state.f_blocks > 0 else { return nil }
        let size = UInt64(state.f_frsize)
        self.init(free: UInt64(state.f_bavail) * size, total: UInt64(state.f_blocks) * size)
    }

    /// The problem if less than a twentieth and less than 1 GB is free; nil otherwise.
    package func problem(in folder: String) -> NodeProblem? {
        if free >= total / 20 || free >= 1 << 30 { return nil }
        return NodeProblem(
            .diskFull, kind: "fileSystemFull", about: [folder],
            measured: [.init("freeBytes", free), .init("totalBytes", total)],
            "the file system of \(folder) is full or nearly full: \(free >> 20) of \(total >> 20) MB are free",
            advice: "free some space on that file system")
    }
}
