internal import MusterAgent

/// Does Raft count a member as a voter? etcd's API tells only what its member list says, so this
/// reads a server's newest snapshot, and the changes of members in its log after that.
struct EtcdRaftRole {
    /// Nil if the files do not tell.
    private(set) var isVoter: Bool?
    /// The last entry that was read. Reading ends with the entry that gives the vote.
    private(set) var lastIndex: UInt64 = 0

    private let member: UInt64
    private let updateSpoilsLearner: Bool
    private var snapshotIndex: UInt64 = 0
    /// Whether etcd rejects promotions of this learner. Its log contains them nevertheless.
    private var isSpoiled = false

    private static let chunkBytes = 1 << 20
    private static let recordBytesMax = 64 << 20

    /// The values of `ConfChangeType` in etcd's Raft library.
    private enum MemberChange: UInt64 {
        case addVoter, remove, update, addLearner
    }

    /// - Parameter updateSpoilsLearner: whether this release of etcd has the fault that `EtcdVoteCheck` describes.
    init(of member: UInt64, snapshots: String, log: String, updateSpoilsLearner: Bool)
        throws(LocalProblem)
    {
        (self.member, self.updateSpoilsLearner) = (member, updateSpoilsLearner)
        if let newest = try LocalFile.names(in: snapshots).filter({ $0.hasSuffix(".snap") }).max() {
            take(
                snapshot: try LocalFile.read("\(snapshots)/\(newest)", max: Self.recordBytesMax)
                    ?? [])
        }
        for segment in EtcdLog(in: log)?.segments ?? [] { try read(segment: "\(log)/\(segment)") }
    }

    /// The file wraps a Raft snapshot (field 2), which has etcd's member list as JSON (1) and metadata (2). The
    /// metadata has the configuration (1) and the index (2). The configuration has voters (1) and learners (2).
    private mutating func take(snapshot bytes: [UInt8]) {
        guard let snapshot = ProtocolFields(bytes[...])?.message(2),
            let metadata = snapshot.message(2),
            let configuration = metadata.message(1)
        else { return }
        snapshotIndex = metadata.numbers[2] ?? 0
        lastIndex = snapshotIndex
        if configuration.repeated[1]?.contains(member) == true { isVoter = true }
        if configuration.repeated[2]?.contains(member) == true {
            isVoter = false
            isSpoiled = snapshot.texts[1].map(isListedAsVoter) ?? false
        }
    }

    /// The list is a tree, followed by its history. Each node of the tree has its path, its value and its children.
    private func isListedAsVoter(in list: ArraySlice<UInt8>) -> Bool {
        let path = #""Path":"/0/members/\#(String(member, radix: 16))/raftAttributes""#
        guard let start = list.firstRange(of: path.utf8)?.upperBound,
            let end = list[start...].firstRange(of: #""Children""#.utf8)?.lowerBound
        else { return false }
        return list[start..<end].firstRange(of: "isLearner".utf8) == nil
    }

    private mutating func read(segment path: String) throws(LocalProblem) {
        var (offset, buffer) = (0, ArraySlice<UInt8>())
        func canBuffer(_ count: Int) throws(LocalProblem) -> Bool {
            if buffer.count < count {
                buffer = try LocalFile.read(path, first: max(count, Self.chunkBytes), from: offset)[
                    ...]
            }
            return buffer.count >= count
        }
        while isVoter != true, try canBuffer(8) {
            let (length, padding) = EtcdLog.frame(at: buffer)
            guard (1...Self.recordBytesMax).contains(length), try canBuffer(8 + length),
                let record = ProtocolFields(buffer.dropFirst(8).prefix(length))
            else { return }
            if record.numbers[1] == 2, let entry = record.message(3) { take(entry: entry) }
            offset += 8 + length + padding
            buffer = buffer.dropFirst(8 + length + padding)
        }
    }

    /// An entry has a type (field 1), an index (3) and data (4). The data of type 1 is a change with its
    /// kind (2) and its member (3).
    private mutating func take(entry: ProtocolFields) {
        guard let index = entry.numbers[3], index > snapshotIndex else { return }
        lastIndex = index
        guard entry.numbers[1] == 1, let change = entry.message(4), change.numbers[3] == member
        else { return }
        switch MemberChange(rawValue: change.numbers[2] ?? 0) {
        case .addVoter: isVoter = !isSpoiled
        case .addLearner: isVoter = false
        case .update: isSpoiled = updateSpoilsLearner
        case .remove, nil: break
        }
    }
}
