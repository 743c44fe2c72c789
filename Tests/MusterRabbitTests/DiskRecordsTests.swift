import MusterModel
import MusterRabbit
import Testing

struct DiskRecordsTests {
    private let (a, b) = (NodeID(unchecked: "a@h"), NodeID(unchecked: "b@h"))
    private let (old, storeA, storeB) = (
        StoreID(high: 1, low: 1), StoreID(high: 2, low: 2), StoreID(high: 3, low: 3)
    )

    private func current(_ node: NodeID) -> StoreID? { node == a ? storeA : storeB }

    private func edits(_ records: DiskRecords) -> [DiskRecords.Edit] {
        records.edits(recording: storeA, of: a, among: [a, b], current: current)
    }

    @Test func `an exported record counts only for an earlier agent, or if it is current`() {
        var records = DiskRecords()
        (records.exported[a], records.exported[b]) = (storeA, old)
        #expect(records.disks(current: current)[b] == old)
        records.hidden[b] = storeB
        #expect(records.disks(current: current)[b] == storeB)
        // The agent went back to an earlier version, and then got a new disk.
        (records.hidden[b], records.exported[b]) = (old, storeB)
        #expect(records.disks(current: current)[b] == storeB)
    }

    @Test func `an exported record is kept while an earlier agent needs it`() {
        var records = DiskRecords()
        (records.exported[a], records.exported[b]) = (old, storeB)
        #expect(edits(records) == [.init(.hidden, a, storeA), .init(.exported, a, storeA)])
        (records.hidden[a], records.exported[a]) = (storeA, storeA)
        #expect(edits(records).isEmpty)
        records.hidden[b] = storeB
        #expect(edits(records) == [.init(.exported, a, nil)])
    }

    @Test func `records that name no current store are from a backup`() {
        var records = DiskRecords()
        (records.exported[a], records.exported[b]) = (old, old)
        #expect(records.disks(current: current).isEmpty)
        #expect(
            edits(records) == [
                .init(.exported, b, nil), .init(.hidden, a, storeA), .init(.exported, a, nil),
            ])
    }
}
