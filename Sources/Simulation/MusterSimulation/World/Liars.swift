internal import MusterFleet
internal import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterWire

/// A node outside of the cluster and one member that report nonsense, beside the true reports of all agents.
///
/// Each lie is a true view of a leader with something changed. It is repeated for a while, because the rules treat
/// a report that lasts in another way than one that may be late.
struct Liars {
    enum Lie: CaseIterable {
        case leadership, laterTerm, candidacy, highIndex, highVersion, lostMember, inventedMember
        case otherDisk, otherIncarnation, deletion
        /// Only the outsider tells these. A member may bring a group, and its word on contacts counts if it leads.
        case ownGroup, reachesAll
    }

    struct Story {
        let lie: Lie
        let group: GroupID
        let victim: Int
        var repetitions: Int
    }

    static let outsider = NodeIdentity(
        node: NodeID(unchecked: "x1"), store: Identifier(high: 9, low: 9), start: Incarnation(1))

    var dice: SeededGenerator
    /// The index of the member that lies; nil if only the outsider does.
    let member: Int?
    /// Whether that member has led a group while it lied.
    var hasLed = false
    var ofOutsider: Story?
    var ofMember: Story?

    init(seed: UInt64) {
        dice = SeededGenerator(seed: seed ^ 0x11A4_5000_0000_0088)
        member = dice.happens(perMille: 700) ? dice.pick(3) : nil
    }

    /// Goes on with a story, or begins the next one.
    mutating func next(after story: Story?, among lies: [Lie], _ groups: [GroupID]) -> Story {
        if var story, story.repetitions > 0 {
            story.repetitions -= 1
            return story
        }
        return Story(
            lie: dice.one(of: lies), group: dice.one(of: groups), victim: dice.pick(60),
            repetitions: dice.one(of: [0, 0, 2, 12]))
    }
}

extension ScheduleOptions {
    /// Adds the liars. Other faults are rare then, and people make no mistakes of their own.
    mutating func addLiars(_ seed: UInt64) {
        liars = Liars(seed: seed)
        (founders, planned, policyChanges, outage) = (3, [], [], nil)
        (faultInterval, calmAfter) = (.seconds(6), .seconds(25))
        faults.removeAll { [.drift, .hostileBytes].contains($0) }
    }
}

extension World {
    mutating func tellLies() {
        guard var liars = options.liars else { return }
        // The outsider is gone by then, and a person forgets it.
        if isCalm { return request(.forget(node: Liars.outsider.node), in: .seconds(15)) }
        add(.lies, in: liars.dice.time(300, 1200))
        defer { options.liars = liars }
        // Whoever reports first makes an empty cluster known.
        guard state.policy != nil,
            groups.keys.allSatisfy({ state.groups[$0]?.configuration != nil })
        else { return }
        announceOutsider()
        let story = liars.next(after: liars.ofOutsider, among: Liars.Lie.allCases, groups.keys)
        liars.ofOutsider = story
        tell(story, as: Liars.outsider, isFact: liars.dice.happens(perMille: 500))
        guard let member = liars.member else { return }
        liars.hasLed =
            liars.hasLed || groups.values.contains { $0.leader == nodes[member].identity.node }
        let own = liars.next(
            after: liars.ofMember, among: Liars.Lie.allCases.dropLast(2), groups.keys)
        liars.ofMember = own
        tell(own, as: nodes[member].identity, isFact: liars.dice.happens(perMille: 500))
    }

    private mutating func announceOutsider() {
        let boot = Identifier(high: 9, low: 1)
        // A request for a replacement may choose any other node that is up.
        let up = NodeUp(
            identity: Liars.outsider, boot: boot, role: .readonly, blank: true, engine: nil,
            address: "elsewhere:1", zone: "", groupsVersion: 1, groups: [])
        let heartbeat = Heartbeat(identity: Liars.outsider, boot: boot, copies: [])
        let isKnown = state.nodes[Liars.outsider.node] != nil
        send(isKnown ? .heartbeat(heartbeat) : .fact(.nodeUp(up)), from: "x1", in: .milliseconds(1))
    }

    private mutating func tell(_ story: Liars.Story, as liar: NodeIdentity, isFact: Bool) {
        guard let entry = report(story, by: liar) else { return }
        tell("\(liar.node) lies about \(story.group): \(story.lie)")
        coverage.persons["tells a lie: \(story.lie)", default: 0] += 1
        let report = GroupsReport(observer: liar, groups: [entry])
        let fact: Fact =
            story.lie == .deletion
            ? .groupDeleted(liar, group: story.group, incarnation: nil) : .groupObserved(report)
        send(isFact ? .fact(fact) : .report(report), from: "liar", in: .milliseconds(5))
    }

    /// Nil if the group has no leader whose view could be changed.
    private func report(_ story: Liars.Story, by liar: NodeIdentity) -> GroupReport? {
        guard let model = groups[story.group], let leader = model.leader,
            let server = machineIndex(of: leader).flatMap({ nodes[$0].servers[story.group] })
        else { return nil }
        var entry = model.report(of: leader, server, running(story.group), at: now)
        // The word of a leader suffices for a deletion.
        guard var view = entry.view, story.lie != .deletion || leader != liar.node else {
            return nil
        }
        entry.leader = liar.node
        let own = MemberView(
            member: Member(node: liar.node, store: liar.store, role: .voter), match: view.commit,
            contactAge: .zero)
        let others = view.members.filter { $0.member.node != liar.node }
        view.members = change(others, by: story) + [own]
        view.members.sort { $0.member.node < $1.member.node }
        if leader != liar.node && story.lie != .leadership { entry.term = Term(model.term + 1) }
        view.version = ConfigurationVersion(term: entry.term, index: view.version.index.next)
        switch story.lie {
        case .laterTerm, .candidacy: entry.term = Term(1000)
        case .highIndex: view.commit = LogIndex(1_000_000)
        case .highVersion: (view.version.term, view.pending) = (Term(1000), true)
        case .otherIncarnation: entry.incarnation = GroupIncarnation(unchecked: "invented")
        case .ownGroup: (entry.group, view.members) = (GroupID(unchecked: "own"), [own])
        default: break
        }
        entry.view = view
        if story.lie == .candidacy {
            (entry.state, entry.leader, entry.view) = (.candidate, nil, nil)
        }
        return entry
    }

    /// What the liar says about the other members.
    private func change(_ others: [MemberView], by story: Liars.Story) -> [MemberView] {
        if others.isEmpty { return [] }
        var others = others
        let victim = story.victim % others.count
        switch story.lie {
        case .highIndex: others[victim].match = LogIndex(1_000_000)
        case .lostMember: others.remove(at: victim)
        case .otherDisk: others[victim].member.store = Identifier(high: 9, low: 2)
        case .reachesAll: for index in others.indices { others[index].contactAge = .zero }
        case .inventedMember:
            let member = Member(node: NodeID(unchecked: "y1"), store: nil, role: .voter)
            others.append(MemberView(member: member, match: nil, contactAge: nil))
        default: break
        }
        return others
    }

}
