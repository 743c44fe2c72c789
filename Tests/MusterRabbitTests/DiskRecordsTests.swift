import MusterModel
import MusterRabbit
import Testing

struct DiskRecordsTests {
    private let a = NodeID(unchecked: "a@h")
    private let b = NodeID(unchecked: "b@h")
    private let old = StoreID(high: 1, low: 1)
    private let storeA = StoreID(high: 2, low: 2)
    private let storeB = StoreID(high: 3, low: 3)

    private func current(_ node: NodeID) -> StoreID? { node == a ? storeA : storeB }

    private func edits(_ all: DiskRecords.Record...) -> [DiskRecords.Edit] {
        DiskRecords(all).edits(recording: storeA, of: a, among: [a, b], current: current)
    }

    private func diskOfB(_ all: DiskRecords.Record...) -> StoreID? {
        DiskRecords(all + [.init(.disk, a, storeA)]).disks(current: current)[b]
    }

    @Test(arguments: [DiskRecords.Form.disk, .broker])
    func `the record of the current disk wins, and an earlier one counts without it`(
        _ form: DiskRecords.Form
    ) {
        #expect(diskOfB(.init(form, b, old)) == old)
        #expect(diskOfB(.init(form, b, old), .init(.disk, b, storeB)) == storeB)
        #expect(diskOfB(.init(form, b, storeB), .init(.disk, b, old)) == storeB)
    }

    @Test func `the record that an earlier agent reads is kept while there is one`() {
        let (own, copy) = (
            DiskRecords.Record(.disk, a, storeA), DiskRecords.Record(.broker, a, storeA)
        )
        let earlier = DiskRecords.Record(.broker, b, storeB)
        #expect(edits(.init(.broker, a, old), earlier) == [.write(own), .write(copy)])
        #expect(edits(own, copy, earlier).isEmpty)
        #expect(edits(own, copy, earlier, .init(.disk, b, storeB)) == [.delete(copy)])
    }

    @Test func `records that name no current store are from a backup`() {
        let (ofA, ofB) = (DiskRecords.Record(.disk, a, old), DiskRecords.Record(.broker, b, old))
        #expect(DiskRecords([ofA, ofB]).disks(current: current).isEmpty)
        #expect(edits(ofA, ofB) == [.delete(ofB), .write(.init(.disk, a, storeA)), .delete(ofA)])
    }
}
