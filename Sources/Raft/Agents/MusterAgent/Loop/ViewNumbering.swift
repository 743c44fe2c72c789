internal import MusterModel
internal import MusterWire

/// Which of two leader views is newer, if the engine reports no term or no configuration version?
/// (Rule 2.9.)
///
/// The agent makes up the numbers, without a clock. A leadership gets a term above the sequence
/// numbers of all decisions that the agent knew *before* a majority confirmed the leadership. So
/// that term is higher than every term in those decisions. The version counts the observations.
///
/// Example: the members view is at decision 40, and shows term 31. The node is then confirmed as
/// the leader, and reports term 41 for as long as it leads.
struct ViewNumbering: Sendable {
    /// The members view at the beginning of the observation in progress.
    private var recordsBeforeObservation = SortedMap<NodeID, MemberRecord>()
    private var observationCount: UInt64 = 0
    private var terms = SortedMap<GroupID, Term>()
    private var ages = SortedMap<GroupID, (age: ConfigurationAge<[Member]>, members: [Member])>()
    /// Whether any view has lacked its term. Until then, no copy of the members view is kept.
    private var needsRecords = false

    /// No start of an agent lasts for this number of observations.
    private static let observationsPerStartMax: UInt64 = 10_000_000_000

    mutating func beginObservation(_ records: SortedMap<NodeID, MemberRecord>) {
        if needsRecords { recordsBeforeObservation = records }
        observationCount += 1
    }

    /// Fills in the numbers that the views of this observation lack.
    mutating func fillInMissingNumbers(_ groups: inout [GroupReport], by own: NodeIdentity) {
        // A server that leads under another name is not this node's. Without its view, it would pass for a follower.
        groups.removeAll {
            $0.view?.missing[.version] == true && $0.state == .leader
                && $0.leader ?? own.node != own.node
        }
        let earlierAges = ages
        // A group that is missing from the observation keeps its term. The members view shows
        // whether another node has led since.
        if !terms.isEmpty {
            for report in groups where report.view == nil { terms[report.group] = nil }
        }
        ages = SortedMap()
        for place in groups.indices where groups[place].view?.missing[.version] == true {
            guard var view = groups[place].view else { continue }
            let group = groups[place].group
            // The numbers of two agents cannot be compared, so the view of a leader on another node
            // is dropped.
            if let leader = groups[place].leader, leader != own.node {
                (groups[place].state, groups[place].view) = (.follower, nil)
                continue
            }
            if view.missing[.term] {
                needsRecords = true
                terms[group] = term(
                    of: group, terms[group], isConfirmed: view.confirmed, own.node)
                groups[place].term = terms[group] ?? Term(0)
                if terms[group] == nil {
                    (groups[place].state, groups[place].leader, groups[place].view) = (
                        .follower, nil, nil
                    )
                    continue
                }
            }
            let index = LogIndex(
                own.start.value &* Self.observationsPerStartMax &+ observationCount)
            view.version = ConfigurationVersion(term: groups[place].term, index: index)
            groups[place].view = view
            var age = earlierAges[group]?.age ?? ConfigurationAge()
            let members = view.members.map(\.member)
            age.note(members, at: view.version)
            ages[group] = (age, members)
        }
    }

    /// The term of this node's leadership; nil if the node cannot claim the leadership yet.
    private func term(of group: GroupID, _ present: Term?, isConfirmed: Bool, _ own: NodeID)
        -> Term?
    {
        guard isConfirmed, let newest = recordsBeforeObservation.values.map(\.sequence.value).max()
        else {
            return present
        }
        let known = recordsBeforeObservation.compactMap { node, record in
            record.groups.first { $0.group == group }?.term.map { (node: node, term: $0) }
        }
        if let present, known.allSatisfy({ $0.term < present || $0 == (own, present) }) {
            return present
        }
        return Term(known.map(\.term.value).reduce(newest, max)).next
    }

    /// The members that the group has had ever since a view with this version; nil if they have
    /// changed.
    func members(of group: GroupID, since version: ConfigurationVersion) -> [Member]? {
        ages[group].flatMap { $0.age.isInForce(version, $0.members) ? $0.members : nil }
    }
}
