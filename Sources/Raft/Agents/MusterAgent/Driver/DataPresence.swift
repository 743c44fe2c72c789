import MusterModel
import MusterRuntime
import MusterWire
import Synchronization

/// Has the node's data vanished or come back? This is for an engine whose files the agent does not know, so
/// that only observations tell.
///
/// The file `muster-data` has the identity under which data was last observed.
///
/// | the file names | observation | the node starts again |
/// |---|---|---|
/// | the present disk | blank | as a new disk |
/// | an earlier disk | the data of the same member | as that earlier disk |
///
/// For example, the volume with the Raft folder is mounted a minute after the agent has started. The node is a
/// new disk for that minute, just as if the agent's own files were on that volume.
///
/// A failed observation shows nothing. Neither does one during a command that changes the data.
final class DataPresence: Sendable {
    /// Tells whether a command has begun or ended between two moments.
    struct Activity: Equatable {
        fileprivate var begun = 0
        fileprivate var ended = 0
    }

    private enum Change: String {
        case vanished = "the node had data, and is blank now"
        case returned = "the earlier data of the node is back"
    }

    private let folder: NodeFolder
    private let state = Mutex<(activity: Activity, change: Change?)>((Activity(), nil))

    init(in folder: NodeFolder) { self.folder = folder }

    var activity: Activity { state.withLock { $0.activity } }

    /// Why the node has to start again; nil if it need not. It blocks while it uses the disk.
    ///
    /// - Parameter before: the activity when the observation began.
    func reasonForNewStart(after seen: NodeObservation, since before: Activity)
        throws(LocalProblem) -> String?
    {
        try state.withLock { state throws(LocalProblem) in
            guard state.activity == before, before.begun == before.ended else { return nil }
            let last = try lastSighting()
            state.change = last.flatMap { change(to: seen, from: $0) }
            if state.change == nil, !seen.blank {
                let knownID = last.flatMap { isOfPresentDisk($0) ? $0.id : nil }
                let new = Sighting(mark: folder.mark, id: seen.id ?? knownID)
                if new != last { try write(new) }
            }
            return state.change?.rawValue
        }
    }

    /// Durably begins another start, on the disk that the last observation calls for.
    func beginStart() throws(LocalProblem) {
        guard let change = state.withLock({ $0.change.take() }), !folder.isDisplaced,
            var last = try lastSighting()
        else { return try folder.begin() }
        switch change {
        case .vanished:
            // If the data returns, its starts are counted on from here.
            (last.mark, last.successor) = (folder.mark, try folder.renew().store)
            try write(last)
        case .returned:
            last.mark.identity.start = last.mark.identity.start.next
            try folder.correct(folder.mark, to: last.mark)
        }
    }

    fileprivate func hasSeenData() throws(LocalProblem) -> Bool {
        try lastSighting().map(isOfPresentDisk) ?? false
    }

    // MARK: Commands

    /// Whether data has vanished, and may be back at any moment.
    func awaitsEarlierData() throws(LocalProblem) -> Bool {
        try lastSighting().map { !isOfPresentDisk($0) } ?? false
    }

    /// Call it before a command for the node's own data or server, and `endCommand` after that command.
    ///
    /// - Throws: an error if the command must not run.
    func beginCommand(_ action: Command.Action) throws(LocalProblem) {
        try state.withLock { state throws(LocalProblem) in
            if let change = state.change { throw LocalProblem(change.rawValue) }
            // From here on, the command explains data that appears or vanishes.
            let mayDelete = action == .prepareNode || action == .stopMember
            if let last = try lastSighting(), mayDelete == isOfPresentDisk(last) {
                try LocalFile.remove(path)
                try LocalFile.keepNames(of: path)
            }
            state.activity.begun += 1
        }
    }

    func endCommand() { state.withLock { $0.activity.ended += 1 } }

    // MARK: The last sighting

    private func change(to seen: NodeObservation, from last: Sighting) -> Change? {
        if isOfPresentDisk(last) { return seen.blank ? .vanished : nil }
        let names = [
            (last.id, seen.id), (last.mark.member, seen.member),
            (last.mark.engine, seen.engine?.cluster),
        ]
        let isSameMember = names.allSatisfy { old, new in old == nil || new == nil || old == new }
        return !seen.blank && isSameMember ? .returned : nil
    }

    private func isOfPresentDisk(_ sighting: Sighting) -> Bool {
        sighting.mark.identity.store == folder.mark.identity.store
    }

    private var path: String { folder.path + "/muster-data" }

    private func lastSighting() throws(LocalProblem) -> Sighting? {
        guard let bytes = try LocalFile.read(path, max: 64 * 1024),
            let found: Sighting = SummedLine.decode(bytes[...]),
            isOfPresentDisk(found) || found.successor == folder.mark.identity.store
        else { return nil }
        return found
    }

    private func write(_ sighting: Sighting) throws(LocalProblem) {
        _ = try LocalFile.replace(path, with: SummedLine.encode(sighting))
        try LocalFile.keepNames(of: path)
    }
}

extension NodeFolder {
    /// Whether an observation has shown data on the present disk. What cannot be read may say so.
    package var hasHadData: Bool { (try? DataPresence(in: self).hasSeenData()) ?? true }
}

private struct Sighting: Equatable, WireObject {
    var mark: NodeFolder.Mark
    var id: String?
    var successor: StoreID?

    static var zero: Self { Self(mark: .zero) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try mark.visit(&field)
        try field("id", &id, "The id under which leaders list the member.")
        try field("successor", &successor, "The disk that has begun when the data vanished.")
    }
}
