package import MusterFormat
internal import MusterList
package import MusterListMessages
package import MusterLog
package import MusterValues

extension ListMemberRecord: NodeRecord {
    package static func read(_ stored: LogRecord, _ events: CloudEventReader) throws(JSONReadError)
        -> Self?
    {
        try read(headers: stored.headers, value: stored.value, reader: events)
    }

    package static func membership(of records: [Self], in id: ClusterID) -> Membership {
        Membership(
            of: id, sequence: records.lazy.map(\.sequence).max(),
            version: records.lazy.map(\.version).max(),
            nodes: records.map(Membership.Node.init))
    }
}

extension Membership.Node {
    init(_ record: ListMemberRecord) {
        let status: Membership.Status =
            switch record.liveness {
            case .up: .up
            case .suspect: .suspect
            case .down: .down
            }
        let refusal = record.refusal.map {
            "the list refuses with the code \($0.code.rawValue), which `muster why \(record.node) --cluster \(record.cluster)` explains"
        }
        self.init(
            name: record.node.text, standing: Membership.Standing(record.membership),
            status: status,
            role: NodeRole(record.role), address: record.address, zone: record.zone,
            removalDue: record.removalDue, refusal: refusal, isSynced: record.isSynced,
            rank: record.memberSince?.value)
    }
}
