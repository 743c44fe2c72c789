internal import MusterAgent
package import MusterModel
internal import MusterWire

/// Everything that the agent remembers of its etcd, and the step from a probe to a view.
///
/// The step asks nobody and changes nothing. What has to be written to etcd is in `notes` afterwards.
package struct EtcdMemory: Sendable {
    package internal(set) var notes: [EtcdNote] = []
    /// Why the last notes could not be written.
    var problemsOfNotes: [NodeProblem] = []
    var restores = EtcdRestores()
    /// Further HTTP addresses of members, as published by their agents.
    var places: [UInt64: String] = [:]
    /// Other peer URLs in etcd's list at which this member answered.
    var goodPeers: [String] = []
    var slow: EtcdExecutor.SlowChecks?
    var start: EtcdStart?

    private let options: EtcdOptions
    private var contacts = EtcdContacts()
    private var known = ConfigurationAge<[EtcdMember.Seat]>()
    /// Members that have answered over HTTP since this process started.
    private var answered: Set<UInt64> = []

    /// Longer than the usual interval of observations.
    private static let usualAgeMax = Duration.seconds(3)

    package init(_ options: EtcdOptions) { self.options = options }

    /// Notes a probe, and returns what the agent reports.
    package mutating func step(_ probe: EtcdProbe, on disk: NodeIdentity) -> EtcdView {
        var view = EtcdView(
            of: options.group, own: probe.own, members: probe.members,
            bindings: probe.keys?.byID ?? [:],
            problems: problemsOfInvalidKeys(in: probe) + probe.problems)
        let listedBindings = view.bindings.keys.sorted()
        notes = notesToBind(&view, to: disk) + notesOfPlace(in: probe)
        // Usually the leader reports these members, but they may be the reason why there is none.
        if probe.own.leader == 0 { view.problems += view.problemsOfUnstartedMembers }
        if probe.own.leader == probe.own.member { view.report.state = .leader }
        if let leadership = probe.leadership { lead(&view, probe, leadership) }

        let wasCounted = restores.uncounted == nil
        view.restores = restores.note(probe)
        if let restore = restores.uncounted {
            notes = [.restore(counter: restore.counter, members: listedBindings)]
            // No command that rests on the earlier configuration is carried out.
            if wasCounted { known = ConfigurationAge() }
        }
        if !notes.isEmpty { view.problems += problemsOfNotes }
        view.problems += probe.own.problems(in: options.group)
        return view
    }

    /// Whether the current configuration is the one that was valid at this version.
    func isInForce(_ version: ConfigurationVersion, _ members: [EtcdMember]) -> Bool {
        known.isInForce(version, members.map(\.seat))
    }

    // MARK: The agents' keys

    private func problemsOfInvalidKeys(in probe: EtcdProbe) -> [NodeProblem] {
        (probe.keys?.invalid ?? []).prefix(8).map { key in
            NodeProblem(
                .other, kind: "bindingInvalid", about: [key], group: options.group,
                "the key \(JSONExcerpt.quoted(key.cut(toBytes: 100))) in etcd is not valid and "
                    + "is ignored", advice: "delete it in etcd")
        }
    }

    /// Binds the member on this node to its disk, unless etcd knows another disk of this node.
    private func notesToBind(_ view: inout EtcdView, to disk: NodeIdentity) -> [EtcdNote] {
        guard let me = view.me else { return [] }
        var notes: [EtcdNote] = []
        // Writes are impossible on a learner and without a leader.
        if !me.isLearner, view.own.leader != 0 {
            // An agent at the wrong server has written these.
            let wrong = view.members.filter { member in
                guard let bound = view.bindings[member.id] else { return false }
                return member == me ? bound.node != disk.node.text : bound.store == disk.store
            }
            for member in wrong { view.bindings[member.id] = nil }
            notes = wrong.map { .unbind(member: $0.id) }
            if view.bindings[me.id] == nil {
                notes.append(.bind(member: me.id, .init(node: disk.node.text, store: disk.store)))
            }
        }
        if let bound = view.bindings[me.id], bound.store != disk.store {
            view.problems.append(
                NodeProblem(
                    .wrongServer, kind: "memberOfOtherDisk", about: [me.hex, "\(bound.store)"],
                    group: options.group,
                    "etcd's member \(me.hex) belongs to the disk \(bound.store), but this disk "
                        + "is \(disk.store)",
                    advice:
                        "keep the data. If --data is right, put the agent's files back; if they are lost, the member "
                        + "has to be replaced as soon as the others can do without it"))
        }
        return notes
    }

    private func notesOfPlace(in probe: EtcdProbe) -> [EtcdNote] {
        let own = probe.own
        guard let place = options.advertised, place != probe.keys?.places[own.member],
            own.leader != 0
        else { return [] }
        return [.place(member: own.member, place, source: probe.source)]
    }

    // MARK: As the leader

    /// The members whose contact with the leader only a closer look at its metrics can tell.
    func unsureMembers(in probe: EtcdProbe) -> [EtcdMember] {
        guard let leadership = probe.leadership else { return [] }
        var contacts = contacts
        contacts.look(leadership.metrics, now: leadership.at)
        return probe.others.filter { member in
            guard let age = contacts.age(of: member.hex, now: leadership.at) else { return false }
            // An age is at least the time between two observations, and a member that hangs makes them slow.
            if probe.isFollowing(member) { return age > Self.usualAgeMax }
            // Raft may reach a member whose HTTP address is unknown.
            return leadership.isStrict && leadership.answers[member.id] == nil
                && !answered.contains(member.id)
        }
    }

    private mutating func lead(
        _ view: inout EtcdView, _ probe: EtcdProbe, _ leadership: EtcdProbe.Leadership
    ) {
        let own = probe.own
        answered.formUnion(leadership.answers.keys)
        contacts.look(leadership.metrics, now: leadership.at)
        var ages = contactAges(in: probe, leadership)
        let unanswered = probe.others.filter { ages[$0.id] != nil && !answered.contains($0.id) }
        view.problems += unanswered.map(problem(ofUnanswered:)) + view.problemsOfUnstartedMembers
        // A member without a contact counts in no majority.
        for member in leadership.uncounted { ages[member] = nil }

        let version = ConfigurationVersion(term: Term(own.term), index: LogIndex(own.applied))
        let isSettled = leadership.isConfirmed && !leadership.isPending
        if isSettled { known.note(probe.members.map(\.seat), at: version) }
        if leadership.isConfirmed {
            notes += (probe.keys?.unwritten ?? []).map {
                .bindExpected(member: $0.id, $0.binding, peer: $0.peer)
            }
        }
        let members = EtcdView.seats(view.members, view.bindings).map { node, member in
            let isOwn = member.id == own.member
            let other = isOwn ? own : leadership.answers[member.id]
            return MemberView(
                member: Member(
                    node: node, store: view.bindings[member.id]?.store,
                    role: member.isLearner ? .learner : .voter),
                match: other.map { LogIndex(min($0.index, own.index)) },
                contactAge: isOwn ? .zero : ages[member.id])
        }
        view.report.view = LeaderView(
            confirmed: leadership.isConfirmed, changePermitted: isSettled,
            pending: leadership.isPending, version: version, commit: LogIndex(own.index),
            firstIndex: nil, members: members)
    }

    /// The longest possible time since each other member answered this leader. Members without a
    /// known contact are missing.
    private func contactAges(in probe: EtcdProbe, _ leadership: EtcdProbe.Leadership)
        -> [UInt64: Duration]
    {
        var ages: [UInt64: Duration] = [:]
        for member in probe.others where probe.isFollowing(member) || !leadership.isStrict {
            ages[member.id] = contacts.age(of: member.hex, now: leadership.at)
        }
        for member in leadership.heard { ages[member] = .zero }
        return ages
    }

    /// The leader reaches this member, but its progress is unknown.
    private func problem(ofUnanswered member: EtcdMember) -> NodeProblem {
        NodeProblem(
            .unobserved, kind: "clientURLUnanswered", about: [member.hex], group: options.group,
            "the member \(member.hex) (\(member.name)) answers the leader, but not HTTP requests "
                + "at \(member.clients.joined(separator: ", "))",
            advice: "start its agent with --etcd-advertise URL")
    }
}
