internal import MusterModel
internal import MusterWire

/// Orders the views of an engine that tells no term or no version (rule 2.9).
///
/// A leadership gets a number above all decisions that the agent knew *before* a majority confirmed it. So
/// it is later than every leadership in those decisions. Within it, the observations are counted. No clock
/// takes part.
struct ViewNumbers: Sendable {
    /// The members view at the beginning of the observation in progress.
    private var before = SortedMap<NodeID, MemberRecord>()
    private var count: UInt64 = 0
    private var terms = SortedMap<GroupID, Term>()
    private var ages = SortedMap<GroupID, (age: ConfigurationAge<[Member]>, members: [Member])>()
    /// Without a view that lacks its term, the members view is not kept.
    private var needsRoster = false

    /// More observations has no start of an agent.
    private static let countMax: UInt64 = 10_000_000_000

    /// An observation begins.
    mutating func begin(_ roster: SortedMap<NodeID, MemberRecord>) {
        if needsRoster { before = roster }
        count += 1
    }

    /// Fills in the numbers that the views of this observation lack.
    mutating func number(_ groups: inout [GroupReport], by own: NodeIdentity) {
        let earlierAges = ages
        // The group may be left out of an observation. If another node has led since, the members view tells.
        if !terms.isEmpty {
            for report in groups where report.view == nil { terms[report.group] = nil }
        }
        ages = SortedMap()
        for place in groups.indices where groups[place].view?.missing[.version] == true {
            guard var view = groups[place].view else { continue }
            let group = groups[place].group
            // The numbers of two agents cannot be compared, so the view of another node's server gets none.
            if let leader = groups[place].leader, leader != own.node {
                (groups[place].state, groups[place].view) = (.follower, nil)
                continue
            }
            if view.missing[.term] {
                needsRoster = true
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
            let index = LogIndex(own.start.value &* Self.countMax &+ count)
            view.version = ConfigurationVersion(term: groups[place].term, index: index)
            groups[place].view = view
            var age = earlierAges[group]?.age ?? ConfigurationAge()
            let members = view.members.map(\.member)
            age.note(members, at: view.version)
            ages[group] = (age, members)
        }
    }

    /// Nil if the node cannot claim the leadership yet.
    private func term(of group: GroupID, _ present: Term?, isConfirmed: Bool, _ own: NodeID)
        -> Term?
    {
        guard isConfirmed, let newest = before.values.map(\.sequence.value).max() else {
            return present
        }
        let known = before.compactMap { node, record in
            record.groups.first { $0.group == group }?.term.map { (node: node, term: $0) }
        }
        if let present, known.allSatisfy({ $0.term < present || $0 == (own, present) }) {
            return present
        }
        return Term(known.map(\.term.value).reduce(newest, max)).next
    }

    /// The members that the group has had ever since a view with this version; nil if they have changed.
    func members(of group: GroupID, since version: ConfigurationVersion) -> [Member]? {
        ages[group].flatMap { $0.age.isInForce(version, $0.members) ? $0.members : nil }
    }
}
