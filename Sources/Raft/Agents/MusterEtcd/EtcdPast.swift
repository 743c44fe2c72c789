internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// The furthest state of an etcd cluster's data that this node has seen. If a majority later has
/// less, the data was restored from a backup.
///
/// etcd keeps its cluster id if a snapshot is restored with the usual options. So the agents count
/// the restores, in etcd under `PREFIX/restored`. The node keeps its own knowledge in the file
/// `muster-etcd`, because an agent may restart during a restore.
struct EtcdPast: Hashable, Sendable {
    var cluster: UInt64
    var restores: UInt64
    var term: UInt64
    var index: UInt64

    /// Whether this is more than etcd has now.
    func isAhead(of own: EtcdStatus, restores counted: UInt64) -> Bool {
        counted < restores || own.term < term || own.index + Self.tailMax < index
    }

    /// So many entries at most may lack after a crash and `--force-new-cluster`.
    private static let tailMax: UInt64 = 100

    /// Whether it is worth writing to the disk: each write waits for the disk, and a restored
    /// cluster starts with a very low index.
    func isNews(after saved: EtcdPast?) -> Bool {
        guard let saved, saved.cluster == cluster, saved.restores == restores, saved.term == term
        else { return true }
        return index / 2 > saved.index
    }

    // MARK: In etcd

    /// The count as the value of a key.
    var counter: String { "\(cluster) \(restores)" }

    /// How often that cluster was restored, by the value of the key.
    static func restores(of cluster: UInt64, in counter: String?) -> UInt64 {
        let numbers = (counter ?? "").split(separator: " ").compactMap { UInt64($0) }
        return numbers.count == 2 && numbers[0] == cluster ? numbers[1] : 0
    }
}

extension EtcdPast {
    init(_ own: EtcdStatus, restores: UInt64) {
        self.init(cluster: own.cluster, restores: restores, term: own.term, index: own.index)
    }

    private static let name = "muster-etcd"

    /// What the folder's file says; nil if there is none or if it is damaged.
    init?(in folder: String) {
        // Without it a restore is noticed only if this agent has seen the data before it.
        guard let line = try? LocalFile.read(folder + "/" + Self.name, max: 4096),
            let past: Self = SummedLine.decode(line[...])
        else { return nil }
        self = past
    }

    func write(to folder: String) throws(LocalProblem) {
        _ = try LocalFile.replace(folder + "/" + Self.name, with: SummedLine.encode(self))
    }
}

extension EtcdPast: WireObject {
    static var zero: Self { Self(cluster: 0, restores: 0, term: 0, index: 0) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The id of the etcd cluster.")
        try field("restores", &restores, "How often its data was restored.")
        try field("term", &term, "The highest Raft term that was seen.")
        try field("index", &index, "The highest committed entry that was seen.")
    }
}
