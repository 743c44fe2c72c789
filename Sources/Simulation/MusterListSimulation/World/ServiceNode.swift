internal import MusterModel

/// A node of a simulated service: its disk, and its process while it runs.
struct ServiceNode {
    struct Disk {
        /// Also the content that the disk has at first.
        let number: Int
        let created: Timestamp
        var content: Int
        var isBlank: Bool
        var startCount = 0
    }

    struct Run {
        let started: Timestamp
        /// What its `nodeUp` has said.
        let hasStatedData: Bool
        var nextHeartbeat: Timestamp
        var seenCommands: Set<String> = []
        /// The first record of each `syncGroup` that it has yet to carry out, oldest first.
        var copies: [PublishedCommand] = []
        /// When the first of these copies ends.
        var copyEnd: Timestamp?
    }

    let name: String
    var disk: Disk?
    var process: Run?
    /// Until when its heartbeats are lost.
    var mutedUntil = Timestamp.zero
    /// The `nodeDown` about its last process, until its watcher sends it.
    var obituary: (due: Timestamp, event: ListInput)?
}
