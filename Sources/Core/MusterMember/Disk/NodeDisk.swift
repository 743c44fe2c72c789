internal import MusterDisk
internal import MusterValues

/// Which disk does a node of a list have, and is that disk blank?
///
/// | data was last seen on | the service now has | the node goes on |
/// |---|---|---|
/// | the present disk | no data | as a new disk |
/// | an earlier disk | data | as that earlier disk |
///
/// For example, the volume with the data is mounted a minute after the service has started. The node is a new
/// disk for that minute. The list then sees another disk with data, and orders no copy over it.
///
/// A node without a folder is a new disk in each process, so nothing late from an earlier process counts.
struct NodeDisk {
    /// Nil if the node keeps no data.
    private let folder: DataFolder?
    private var mark: DiskMark
    private var sighting: DataSighting?

    init(_ folder: DataFolder?, of node: NodeID, in cluster: ClusterID) async throws {
        self.folder = folder
        mark = DiskMark(of: node, in: cluster)
        try await load()
    }

    var store: StoreID { mark.store }
    var start: Incarnation { mark.start }

    /// Durably counts a start.
    mutating func beginStart() async throws {
        var next = mark
        next.start = next.start.next
        try await folder?.replace(.node, with: SummedLine.encode(next))
        mark = next
    }

    /// Do not call it during a copy.
    ///
    /// - Returns: whether the disk is blank, or nil without a folder, and whether the node has to start again.
    mutating func look(asking service: any ClusterService) async throws -> (
        isBlank: Bool?, isOtherDisk: Bool
    ) {
        guard let folder else { return (nil, false) }
        let (before, wasDisplaced) = (store, try await folder.lockAgainIfDisplaced())
        if wasDisplaced { try await load() }
        let marker = CopyMarker(folder: folder, store: store)
        let (state, hasData) = (try await marker.read(), try await Self.hasData(service))
        if state == .empty && hasData { try await marker.write(.settled) }
        let isBlank = state == .incomplete || state == .settled && !hasData

        switch (sighting, isBlank) {
        case (let last?, true) where last.mark.store == store:
            let new = DiskMark(of: mark.node, in: mark.cluster)
            // If the data returns, its starts are counted on from here.
            try await save(new, DataSighting(mark: mark, successor: new.store))
        case (let last?, false) where last.mark.store != store:
            try await save(last.mark, DataSighting(mark: last.mark))
        case (nil, false): try await save(mark, DataSighting(mark: mark))
        case (_?, false), (_, true): break
        }
        return (isBlank, wasDisplaced || store != before)
    }

    /// Marks the data as incomplete. From here on, the copy explains data that appears.
    mutating func prepareCopy() async throws -> CopyMarker {
        guard let folder else { throw CommandRefusal("the node keeps no data") }
        try await giveUpEarlierDisk()
        let marker = CopyMarker(folder: folder, store: store)
        try await marker.write(.incomplete)
        return marker
    }

    /// Without this, a founder that restarts before its first write would seem to have lost its data.
    mutating func noteSynced(asking service: any ClusterService) async throws {
        try await giveUpEarlierDisk()
        guard let folder, sighting == nil, try await !Self.hasData(service) else { return }
        try await CopyMarker(folder: folder, store: store).write(.empty)
    }

    private mutating func giveUpEarlierDisk() async throws {
        guard let sighting, sighting.mark.store != store else { return }
        try await folder?.replace(.data, with: [])
        self.sighting = nil
    }

    /// If only the files `muster-…` are gone, the node stays what it was.
    private mutating func load() async throws {
        guard let folder, var found = try await folder.mark() else { return }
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
