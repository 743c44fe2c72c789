internal import MusterAgent
internal import MusterRuntime
package import MusterWire

/// One start of the node's etcd, with the number that stands for it in heartbeats.
///
/// etcd's metric `process_start_time_seconds` is the time of the machine's boot plus the time from
/// then to the start. The kernel moves the time of the boot whenever the clock is set, so the metric
/// changes without a restart. The node therefore goes on stating the first value that it has seen of
/// a process. It keeps that value in the file `muster-etcd-start`, because the agent may restart.
package struct EtcdStart: Hashable, Sendable {
    /// The kernel's id of the boot.
    private var boot: String
    /// The metric and the time of the boot at the same moment, in milliseconds.
    private var began: UInt64
    private var booted: UInt64
    package private(set) var stated: UInt64

    /// The machine's boot, as the kernel tells it at one moment.
    package struct Boot: Hashable, Sendable {
        var id: String
        var seconds: UInt64

        package init(id: String, seconds: UInt64) { (self.id, self.seconds) = (id, seconds) }

        /// Without `/proc`, it never changes.
        static var now: Boot {
            let name = "btime ".utf8
            let lines = ProcessTable.read("/proc/stat").split(separator: 10)
            let time = lines.first { $0.starts(with: name) }?.dropFirst(name.count) ?? []
            let id = ProcessTable.read("/proc/sys/kernel/random/boot_id").prefix(36)
            return Boot(
                id: String(decoding: id, as: UTF8.self),
                seconds: UInt64(String(decoding: time, as: UTF8.self)) ?? 0)
        }
    }

    /// Nil if the metrics do not tell the start.
    ///
    /// - Parameter earlier: the start that was seen last.
    package init?(metrics: String, boot: Boot, after earlier: EtcdStart?) {
        let name = "process_start_time_seconds ".utf8
        guard let line = metrics.utf8.split(separator: 10).last(where: { $0.starts(with: name) }),
            let seconds = Double(Substring(line.dropFirst(name.count))),
            let began = UInt64(exactly: (seconds * 1000).rounded())
        else { return nil }
        self.init(boot: boot.id, began: began, booted: boot.seconds &* 1000, stated: began)
        if let earlier, isSameProcess(as: earlier) { stated = earlier.stated }
    }

    private init(boot: String, began: UInt64, booted: UInt64, stated: UInt64) {
        (self.boot, self.began, self.booted, self.stated) = (boot, began, booted, stated)
    }

    private func isSameProcess(as other: EtcdStart) -> Bool {
        began == other.began || boot == other.boot && began &- booted == other.began &- other.booted
    }

    // MARK: On the disk

    private static let name = "muster-etcd-start"

    /// What the folder's file says; nil if there is none or if it is damaged.
    init?(in folder: String) {
        // Without it the metric is stated as it is.
        guard let line = try? LocalFile.read(folder + "/" + Self.name, max: 4096),
            let start: Self = SummedLine.decode(line[...])
        else { return nil }
        self = start
    }

    func write(to folder: String) throws(LocalProblem) {
        _ = try LocalFile.replace(folder + "/" + Self.name, with: SummedLine.encode(self))
    }
}

extension EtcdStart: WireObject {
    package static var zero: Self { Self(boot: "", began: 0, booted: 0, stated: 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("boot", &boot, "Differs after each start of the machine.")
        try field("began", &began, "When the process began, by etcd's metric.")
        try field("booted", &booted, "When the machine booted, by the same clock.")
        try field("stated", &stated, "The number that stands for this start.")
    }
}
