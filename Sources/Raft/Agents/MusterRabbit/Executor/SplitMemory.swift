internal import MusterAgent
internal import MusterModel
internal import MusterWire
internal import Synchronization

/// What would a start of the broker delete, as of the last time that it answered?
///
/// A broker that hangs or has ended cannot be asked, but it still has the queues that only its side of a
/// partition knew. The answer has to outlast the agent too, for example if the machine loses power. So the file
/// `muster-split` keeps it. The program `mayStart` reads that file too, so that a boot does not start the
/// broker. A broker that never had such queues has no such file.
final class SplitMemory: Sendable {
    static let fileName = "muster-split"

    private let folder: NodeFolder
    private let state: Mutex<State>

    private struct State {
        var split: MetadataSplit?
        var note: Note
        var saved: Note
        /// The queues of the broker when it last shared its metadata.
        var sharedQueues: [QueueName] = []
        var nextRoutineComparison = Duration.zero
    }

    /// The content of the file.
    fileprivate struct Note: Hashable, Sendable {
        /// The disk with the queues; nil if there are none.
        var disk: StoreID?
        var losses: [Harm] = []
        /// Some queues that only its side knows.
        var unsharedNames: [String] = []
        var peers: [Peer] = []
    }

    /// Another broker of the same side. It knows all queues of this broker until it restarts.
    struct Peer: Hashable, Sendable {
        var node: NodeID
        var start: UInt64
    }

    init(folder: NodeFolder) {
        self.folder = folder
        // Without a readable file, the next answer of the broker tells.
        let line = try? LocalFile.read(folder.path + "/" + Self.fileName, max: 64 * 1024)
        let note: Note = line.flatMap { SummedLine.decode($0[...]) } ?? Note()
        state = Mutex(State(note: note, saved: note))
    }

    /// The last answer that this process has got; nil if the brokers shared their metadata.
    var lastSplit: MetadataSplit? { state.withLock { $0.split } }

    /// What a start would delete, or may delete.
    var losses: [Harm] { note.losses }

    /// Whether the broker has queues that only its side knows.
    var hasUnsharedQueues: Bool { !note.unsharedNames.isEmpty }

    /// Empty unless the broker has queues that only its side knows.
    var peers: [Peer] { note.peers }

    /// Whether the last comparison has found another side, also before a restart of the agent.
    var suspectsSplit: Bool { lastSplit?.hasOtherSide == true || hasUnsharedQueues }

    /// True at the first call, and then once a minute. Sides that a restart has linked may give no other sign.
    func beginsRoutineComparison(at now: Duration) -> Bool {
        state.withLock { state in
            if now < state.nextRoutineComparison { return false }
            state.nextRoutineComparison = now + .seconds(60)
            return true
        }
    }

    private var note: Note {
        let note = state.withLock { $0.note }
        return note.disk == folder.mark.identity.store ? note : Note()
    }

    /// Notes an observation in which all running brokers share their metadata.
    func remember(shared queues: [QueueName]) {
        state.withLock { $0.sharedQueues = queues }
        remember(nil)
    }

    func remember(_ split: MetadataSplit?, peers: [Peer] = []) {
        var split = split
        // A harm has only the beginning of a long name.
        split?.olderQueues = Set(
            state.withLock { $0.sharedQueues }.map { $0.group.text.cut(toBytes: 100) })
        var note = Note(losses: split?.losses ?? [], unsharedNames: split?.ownQueueNames ?? [])
        if !note.unsharedNames.isEmpty { note.peers = peers }
        if !note.losses.isEmpty { note.disk = folder.mark.identity.store }
        state.withLock { state in
            (state.split, state.note) = (split, note)
            // On a full disk, the next observation tries again.
            if note != state.saved, (try? save(note)) != nil { state.saved = note }
        }
    }

    /// Marks the last answer as outdated. It still guards the start, but no advice follows from it.
    func noteFailedComparison() {
        state.withLock { $0.split?.isCurrent = false }
    }

    /// The problem of a broker that has ended or hangs. Its usual advice would delete the unshared queues.
    ///
    /// - Parameter peers: the brokers that still know all its queues. Its quorum queues may need them.
    func guarding(_ problem: NodeProblem, peers: [NodeID]) -> NodeProblem {
        guard case let names = note.unsharedNames, !names.isEmpty else { return problem }
        let text =
            "\(problem.text). Since a partition, it has queues that other brokers may not know, such as \(names.joined(separator: " "))"
        let kind = (problem.kind ?? "serverFailed").refined("unsharedQueues")
        let permission = "Then allow one start with `touch \(folder.path)/muster-start`"
        let ending = "Finally remove the block, and follow the next finding"
        if peers.isEmpty {
            return NodeProblem(
                problem.code, kind: kind, about: names, text,
                advice:
                    "its next start deletes these queues if it reaches a broker that lacks them. To save their messages, first block "
                    + "its connections to the other brokers. \(permission), restart it, and let consumers empty the queues. \(ending)"
            ).preventingStart
        }
        let list = peers.map(\.text).joined(separator: " ")
        return NodeProblem(
            problem.code, kind: kind, about: peers.map(\.text) + names,
            "\(text); they are known on \(list)",
            advice:
                "its next start deletes these queues if it reaches a broker that lacks them. So first block "
                + "its connections to all brokers except \(list). \(permission), and restart it. \(ending)"
        ).preventingStart
    }

    private func save(_ note: Note) throws(LocalProblem) {
        let path = folder.path + "/" + Self.fileName
        let file = try LocalFile.replace(path, with: SummedLine.encode(note))
        try LocalFile.keepNames(of: file.path)
    }
}

extension SplitMemory.Note: WireObject {
    static var zero: Self { Self() }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("disk", &disk, "The disk with the queues.")
        try field("losses", &losses, "What a start would delete, or may delete.")
        try field("unshared", &unsharedNames, "Some queues that only its side knows.")
        try field("peers", &peers, default: [], "The other brokers of its side.")
    }
}

extension SplitMemory.Peer: WireObject {
    static var zero: Self { Self(node: .zero, start: 0) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("node", &node, "The broker.")
        try field("start", &start, "A number that differs after each start of the broker.")
    }
}
