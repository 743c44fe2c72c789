package import MusterFormat
internal import MusterList
package import MusterListMessages
package import MusterLog
package import MusterValues

extension ListMemberRecord: NodeRecord {
    package var shown: Membership.Node { Membership.Node(self) }

    package static func read(_ stored: LogRecord, _ events: CloudEventReader) throws(JSONReadError)
        -> Self?
    {
        try read(headers: stored.headers, value: stored.value, reader: events)
    }

    package static func membership(of records: [Self], _ nodes: [Membership.Node], in id: ClusterID)
        -> Membership
    {
        var membership = Membership(
            of: id, sequence: records.lazy.map(\.sequence).max(),
            version: records.lazy.map(\.version).max(),
            nodes: nodes)
        membership.hasOutage = newest(of: records)?.hasOutage ?? false
        return membership
    }

    /// A manager writes the records one by one, also when it fills the topic again.
    package static func areWhole(_ records: some Collection<Self>) -> Bool {
        guard let expected = newest(of: records)?.memberCount else { return true }
        return records.count { $0.memberSince != nil } == expected
    }

    private static func newest(of records: some Collection<Self>) -> Self? {
        // Records are large, so only the last one found is copied.
        let times = records.lazy.map { ($0.at, $0.sequence) }
        return zip(records.indices, times).max { $0.1 < $1.1 }.map { records[$0.0] }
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
        (isReady, isOnlySilent) = (record.notReady == nil, record.notReady == .silent)
        for label in record.labels.all { labels[label.key] = label.value }
    }
}
