/// The time that an etcd server needs to write to its disk, from its metrics.
package struct EtcdDiskSpeed: Hashable, Sendable {
    /// The number of writes, and the seconds that they took together.
    private var writes: Double
    private var seconds: Double

    private static let metric = "etcd_disk_wal_fsync_duration_seconds_"

    /// Nil if the text has no such metrics.
    package init?(metrics text: String) {
        func value(_ name: String) -> Double? {
            let line = text.split(separator: "\n").first { $0.hasPrefix(Self.metric + name + " ") }
            return line.flatMap { $0.split(separator: " ").last }.flatMap { Double($0) }
        }
        guard let writes = value("count"), let seconds = value("sum") else { return nil }
        self.writes = writes
        self.seconds = seconds
    }

    /// The average time of a write since an earlier look, in milliseconds; nil if there were too
    /// few.
    package func milliseconds(since before: EtcdDiskSpeed) -> Int? {
        let count = writes - before.writes
        guard count >= 5, seconds >= before.seconds else { return nil }
        return Int((seconds - before.seconds) / count * 1000)
    }

    /// etcd's heartbeats come every 100 ms by default, and a leader writes before it sends them.
    static let slowMin = 100
}
