package import MusterFormat
package import MusterList
import MusterValues

// The state in a snapshot. The snapshot itself has the name of the cluster and its head.

extension MemberList: WireObject {
    package static let shape = SchemaShape("list", "The state of a list of members.")
    package static var zero: Self { Self(id: .zero, genesis: .zero) }

    package init(reading value: JSONValue) throws(JSONReadError) {
        var object = try value.object()
        self = .zero
        try visit(&object)
        try object.finish()
        rebuildIndex()
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("at", &at, "The time of the newest decision.")
        try field(
            "next", &next,
            "For each input partition, the offset up to which inputs were considered.")
        try field("policy", &policy, "The policy.")
        try field(
            "configured", &isConfigured, default: true, "False until a decision records the policy."
        )
        try field("version", &version, "The version of the list.")
        var all = nodes.all
        try field("nodes", &all, "The nodes, also those that are no members.")
        field.set(&nodes, to: NodeTable(all))
        try field("origin", &origin, "Where the data comes from; absent until the list is founded.")
        try field("pauses", &pauses, default: .zero, "The pauses of automation.")
        try field("proposals", &proposals.open, default: [], "The open proposals, oldest first.")
        try field(
            "endedProposals", &proposals.ended, default: [], "The last ended ones, oldest first.")
        try field("restoredAt", &restoredAt, "When the journal was last restored.")
        try field(
            "awaitsConfirmation", &awaitsConfirmation, default: false,
            "Whether an operator has to confirm the restored list.")
        try field("groupReport", &groupReport, "The report of groups that suspends all changes.")
        try field("blind", &blind, "Present while the manager may be missing heartbeats.")
        try field("outageEnd", &outageEnd, "When the last outage of many members has ended.")
        var unreplaced = UInt32(clamping: unreplacedCount)
        try field(
            "unreplaced", &unreplaced, default: 0,
            "How many missing members no added one has replaced.")
        field.set(&unreplacedCount, to: Int(unreplaced))
        try field("founded", &founded, "When the list was founded.")
        try field(
            "earlyStatements", &earlyStatements, default: .zero,
            "The last events about nodes whose nodeUp may be read later.")
        var digests = recentEvents.oldestFirst
        try field(
            "recentEvents", &digests, default: [],
            "The digests of the last lifecycle events, oldest first.")
        field.set(&recentEvents, to: RecentEvents(oldestFirst: digests))
        try field("answers", &answers, default: [], "The last requests, oldest first.")
        try field(
            "announcements", &announcements, default: [],
            "The commands that may not be published yet, oldest first.")
        try field("forgotten", &forgotten, default: [], "The last forgotten nodes, oldest first.")
        try field("trail", &trail, default: .zero, "The newest decisions about the whole list.")
    }
}

extension MemberList.GroupReport: WireObject {
    package static var zero: Self { Self(node: .zero, at: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("at", &at, "The time of the report.")
    }
}

extension MemberList.Blind: WireObject {
    package static var zero: Self { Self(since: .zero, why: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("since", &since, "When that began.")
        try field("why", &why, "The reason.")
    }
}

extension MemberList.Answer: WireObject {
    package static var zero: Self { Self(.zero, .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("request", &request, "The id of the request.")
        try field.union(&outcome)
    }
}

extension Proposals.Proposal: WireObject {
    package static var zero: Self { Self(id: .zero, .zero, of: .zero, since: .zero, withheld: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "The decision that contains it.")
        try field("rule", &automation, "The kind of change.")
        try field(&node)
        try field("since", &since, "When it was made.")
        try field("withheld", &withheld, "Why it cannot be approved; absent if it can.")
    }
}

extension Proposals.Ended: WireObject {
    package static var zero: Self { Self(id: .zero, why: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "The decision that contains it.")
        try field("why", &why, "Why it has ended.")
    }
}

extension MemberList.Origin: WireWord { package static let words = JSONWords<Self>() }

extension MemberList: SnapshotState {
    package mutating func visitInSnapshot<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("list", &self, "The state of a list of members.")
    }
}
