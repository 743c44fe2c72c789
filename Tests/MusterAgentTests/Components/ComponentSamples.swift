import MusterAgent
import MusterModel
import MusterWire

/// Values for the tests of single components.
enum ComponentSamples {
    static let identity = NodeIdentity(
        node: AgentWorld.node, store: AgentWorld.store, start: Incarnation(4))
    static let boot = Identifier(high: 0, low: 1)

    /// The record of `identity` in the members view.
    static var record: MemberRecord {
        var record = MemberRecord.zero
        (record.node, record.store, record.start) = (identity.node, identity.store, identity.start)
        record.liveness = .up
        return record
    }

    /// The report of a leader that a majority has confirmed.
    static func leadership(term: UInt64) -> GroupReport {
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(1), index: LogIndex(1)), commit: LogIndex(1),
            firstIndex: nil, members: [])
        return GroupReport(
            group: AgentWorld.group, state: .leader, term: Term(term), leader: identity.node,
            applied: nil, view: view)
    }
}
