internal import MusterDisk
internal import MusterFormat
internal import MusterListMessages
internal import MusterValues

/// Which disk does a node of a list have, and is that disk blank?
///
/// | data was last seen on | the service now has | the node goes on |
/// |---|---|---|
/// | the present disk | no data | as a new disk |
/// | an earlier disk | data | as that earlier disk |
/// | no disk | data, while it is a member that waits for a copy | as a new disk |
///
/// For example, the volume with the data is mounted a minute after the service has started. The node is a new
/// disk for that minute. The list then sees another disk with data, and orders no copy over it.
///
/// A folder of another node or cluster keeps those names until the list has accepted its data, or replaces it.
/// So a typing error changes nothing.
///
/// A founder may keep its data in memory only. Its empty folder counts as complete until another member has files.
/// From then on, the next process finds it blank.
///
/// A node without a folder is a new disk in each process, so nothing late from an earlier process counts.
struct NodeDisk {
    /// Nil if the node keeps no data.
    private let folder: DataFolder?
    private let node: NodeID
    private let cluster: ClusterID
    private let hasDataInFolder: Bool
    private var mark: DiskMark
    private var sighting: DataSighting?
    private var note: ListNote?
    /// Whether this process has been complete without data, and has got none since.
    private var isCompleteWhileEmpty = false

    init(of session: NodeSession) async throws {
        (folder, node, cluster) = (session.folder, session.name, session.cluster)
        hasDataInFolder = session.node.hasDataInFolder
        mark = DiskMark(of: node, in: cluster)
        try await load()
    }

    var store: StoreID { mark.store }
    var start: Incarnation { mark.start }

    /// The node whose name the folder has, as a phrase; nil if that is this node.
    var otherOwner: String? {
        mark.node == node && mark.cluster == cluster
            ? nil : "the node \(mark.node) of the cluster \(mark.cluster)"
    }

    /// The list whose data is here; nil if there was none. Zero stands for an unknown list.
    var founded: Timestamp? { note?.founded ?? (mark.cluster == cluster ? nil : .zero) }

    private var wasSynced: Bool { note?.store == store && note?.isSynced == true }

    /// Whether the node was a member with this data when it last heard from the list. It changes no file.
    func hadCompleteData(asking service: any ClusterService) async throws -> Bool {
        guard let folder, wasSynced, otherOwner == nil else { return false }
        let state = try await CopyMarker(folder: folder, store: store).read()
        return try await !state.isBlank(hasData: Self.hasData(service))
    }

    /// Whether the list knows a later start on this disk. The folder is then a backup or a clone.
    func isBehind(_ record: ListMemberRecord?) -> Bool {
        record?.store == store && record?.start ?? start > start
    }

    /// Goes on under a new id, so that the list does not trust the data.
    mutating func becomeNewDisk() async throws {
        var new = mark
        (new.store, new.start) = (.fresh(), .zero)
        try await folder?.replace(.node, with: SummedLine.encode(new))
        (mark, sighting, isCompleteWhileEmpty) = (new, nil, false)
    }

    /// Durably counts a start.
    mutating func beginStart() async throws {
        var next = mark
        next.start = next.start.next
        try await folder?.replace(.node, with: SummedLine.encode(next))
        mark = next
    }

    /// Do not call it during a copy.
    ///
    /// - Parameters:
    ///   - givenUp: the disk that the list would overwrite without asking; nil if there is none.
    ///   - isOtherSynced: whether another member has the data.
    /// - Returns: whether the disk is blank, or nil without a folder, and whether the folder is another one.
    mutating func look(
        asking service: any ClusterService, givenUp: StoreID? = nil, isOtherSynced: Bool = false
    ) async throws
        -> (isBlank: Bool?, wasDisplaced: Bool)
    {
        guard let folder else { return (nil, false) }
        let wasDisplaced = try await folder.lockAgainIfDisplaced()
        if wasDisplaced { try await load() }
        let marker = CopyMarker(folder: folder, store: store)
        var state = try await marker.read()
        let hasData = try await Self.hasData(service)
        // A copy into a folder is never empty.
        if state == .empty, hasData || hasDataInFolder && isOtherSynced {
            state = .settled
            try await marker.write(state)
        }
        isCompleteWhileEmpty = !hasData && (isCompleteWhileEmpty || state == .empty)
        let isBlank = state.isBlank(hasData: hasData || isCompleteWhileEmpty)

        switch (sighting, isBlank) {
        case (let last?, true) where last.mark.store == store:
            let new = DiskMark(of: mark.node, in: mark.cluster)
            // If the data returns, its starts are counted on from here.
            try await save(new, DataSighting(mark: mark, successor: new.store))
        case (let last?, false) where last.mark.store != store:
            try await save(last.mark, DataSighting(mark: last.mark))
        case (nil, false):
            if givenUp == store { try await becomeNewDisk() }
            try await save(mark, DataSighting(mark: mark))
        case (_?, false), (_, true): break
        }
        return (isBlank, wasDisplaced)
    }

    /// A service may write its first data when it stops. Without a look, the loss of that data would go unnoticed.
    mutating func lookAtEnd(asking service: any ClusterService) async throws {
        guard let folder, wasSynced,
            try await CopyMarker(folder: folder, store: store).read() == .empty
        else { return }
        _ = try await look(asking: service)
    }

    /// Marks the data as incomplete. From here on, the copy explains data that appears.
    mutating func prepareCopy() async throws -> CopyMarker {
        guard let folder else { throw CommandRefusal("the node keeps no data") }
        try await takeOver()
        let marker = CopyMarker(folder: folder, store: store)
        try await marker.write(.incomplete)
        return marker
    }

    /// Keeps what a record about the present start says.
    mutating func note(_ record: ListMemberRecord, asking service: any ClusterService) async throws
    {
        let founded = record.isSynced ? record.founded : note?.founded
        let new = ListNote(store: store, founded: founded, isSynced: record.isSynced)
        guard let folder, new != note || record.isSynced && otherOwner != nil,
            record.isSynced || wasSynced
        else { return }
        if record.isSynced {
            try await takeOver()
            // Otherwise a founder that restarts before its first write would seem to have lost its data,
            // and so would a node whose unfinished copy a person has adopted.
            let hasData = try await Self.hasData(service)
            if hasData || sighting == nil {
                try await CopyMarker(folder: folder, store: store).write(
                    hasData ? .settled : .empty)
                isCompleteWhileEmpty = !hasData
            }
        }
        try await folder.replace(.list, with: SummedLine.encode(new))
        note = new
    }

    /// Gives up an earlier owner and an earlier disk.
    private mutating func takeOver() async throws {
        if otherOwner != nil {
            var own = mark
            (own.node, own.cluster) = (node, cluster)
            try await folder?.replace(.node, with: SummedLine.encode(own))
            mark = own
        }
        guard let sighting, sighting.mark.store != store else { return }
        try await folder?.replace(.data, with: [])
        self.sighting = nil
    }

    /// If the files `muster-…` are gone, a node whose data lies elsewhere stays what it was.
    private mutating func load() async throws {
        guard let folder else { return }
        isCompleteWhileEmpty = false
        note = try await folder.read(.list).flatMap { SummedLine.decode($0[...]) }
        guard var found = try await folder.mark() else {
            if hasDataInFolder { (mark, sighting) = (DiskMark(of: node, in: cluster), nil) }
            return
        }
        if found.store == store { found.start = max(found.start, start) }
        let last: DataSighting? = try await folder.read(.data).flatMap {
            SummedLine.decode($0[...])
        }
        mark = found
        sighting = last?.mark.store == store || last?.successor == store ? last : nil
    }

    private mutating func save(_ new: DiskMark, _ seen: DataSighting) async throws {
        try await folder?.replace(.node, with: SummedLine.encode(new))
        try await folder?.replace(.data, with: SummedLine.encode(seen))
        (mark, sighting) = (new, seen)
    }

    private static func hasData(_ service: any ClusterService) async throws -> Bool {
        try await ServiceCall.cancelled(after: ServiceCall.timeMax) { try await service.hasData }
    }
}
