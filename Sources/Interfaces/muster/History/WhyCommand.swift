import MusterCommandLine
import MusterCore
import MusterFindings
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRequests
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

enum WhyCommand {
    static let command = Command(
        "why", "explain the state of a node, or a decision, a command or a request",
        discussion: """
            For a node, the first line has the state and its cause. The story follows: what has \
            led to that state, oldest first, with the numbers of the decisions. It begins when the \
            node was last at rest. If `muster status` has a finding about it, the command ends \
            with that finding and with what to do.

            In a Raft cluster, WHAT can also be a group, or group/NAME. One sentence then explains \
            each member, and each node that is to become one. For a protected group, such as a \
            stream, copies/NAME tells who has given up its last copy.

            With --all, the command shows every decision in full: the fact or request that caused \
            it, the evidence, the rule with the values of the policy at that time, the proof, the \
            events, and the commands with their outcomes. For a decision or a command, it shows in \
            that form the start of the change, the decision itself and the outcomes of its \
            commands.
            """,
        examples: [
            .init("why n3", "explain the state of n3"),
            .init("why g1 --all", "in a Raft cluster, show all decisions about the group g1"),
            .init("why n3 --file journal-0.txt", "read an exported copy of the journal"),
            .init("why 41", "explain decision 41 and its consequences"),
            .init("why 41:0", "explain the first command of decision 41"),
            .init("why n3 -o json", "print the explanation for a program"),
        ],
        arguments: [WhySubject.argument],
        options: [
            CommonOptions.cluster,
            CommandOption(flag: "all", summary: "show all decisions, oldest first"),
            CommonOptions.copies,
        ],
        exitCodes: [.notFound, .notPermitted],
        result: .page(WhyPage.self, rows: "decisions", name: "seq")
    ) { call in
        try await Query.run(call) { query in
            let state = try query.cluster()
            let subject = try await WhySubject(call, state).resolved(query, state)
            let isWhole = call.flag("all")
            let chain = try await WhyChain.find(subject, query, state, isWhole: isWhole)
            // Nobody can act on a copy.
            let evidence = call.readsCopy ? nil : try await presentEvidence(of: state, query)
            let named = query.namesCluster ? state.id : nil
            var page = WhyPage(
                subject: subject, state: state, chain: chain, isWhole: isWhole, cluster: named,
                advice: evidence.map { state.problemAdvice(evidence: $0, at: query.now) } ?? [])
            if case .group(let group) = subject, let evidence {
                page.loss = ClusterProblems.loss(
                    of: group, in: state, evidence, now: query.now, named)
            }
            if case .group(let group) = subject {
                page.seats = try await seats(of: group, chain, query, state, evidence)
            }
            if let told = subject.ofStory {
                page.episode = CausalStory(of: told, in: state, from: chain.read)
                if let evidence {
                    let problems = try await ClusterProblems(
                        of: state, evidence, now: query.now, isAlone: named == nil, query.log)
                    page.findings = problems.findings.filter { told.isConcerned(by: $0, in: state) }
                }
                if evidence != nil, let missing = await query.missingManager() {
                    page.findings?.append(contentsOf: FindingView.all(among: [missing]))
                }
            }
            try call.show(page)
            return .ok
        }
    }

    /// A member may be older than the newest decisions. A short journal is then read completely.
    /// Nil for an auditor, who may read the journal but not the heartbeats. The history needs none.
    private static func presentEvidence(of state: ClusterState, _ query: Query) async throws
        -> Evidence?
    {
        do {
            return try await query.evidence(of: state)
        } catch LogError.permission(_, let reason) {
            query.context.note("the present advice is left out, because \(reason)")
            return nil
        }
    }

    private static func seats(
        of group: GroupID, _ chain: WhyChain, _ query: Query, _ state: ClusterState,
        _ evidence: Evidence?
    ) async throws -> [SeatView] {
        let seats = SeatView.all(
            of: group, state, chain.decisions.map(\.entry), isWhole: chain.rest == nil, evidence,
            at: query.now)
        if seats.allSatisfy(\.isExplained) || state.head.sequence.value > WhyChain.countSmall {
            return seats
        }
        let all = try await ChainWalk(query, state).decisions(from: SequenceNumber(1))
        return SeatView.all(of: group, state, all, isWhole: true, evidence, at: query.now)
    }
}

private struct WhyPage: ResultObject {
    let subject: WhySubject
    let state: ClusterState
    let chain: WhyChain
    let isWhole: Bool
    /// The cluster that commands have to name; nil: none.
    let cluster: ClusterID?
    /// The requests that help now.
    let advice: [ProblemAdvice]
    /// Why the group accepts no writes; nil if it does.
    var loss: String?
    /// The members and wanted seats of a group; nil for other subjects.
    var seats: [SeatView]?
    /// Nil unless the subject is a node or a group.
    var episode: CausalStory?
    /// Nil for other subjects, and if the heartbeats were not read.
    var findings: [FindingView]?

    static let form = ResultForm<WhyPage>([
        .init("cluster", "the cluster's name", .hidden) { $0.state.id },
        .init("kind", "the kind of subject", .hidden) { $0.subject.kind },
        .init("name", "the name, number or id of the subject", .hidden) { $0.subject.name },
        .init("answer", "the answer in one sentence", .hidden) { $0.answer },
        .init("seats", "the members of a group, and those that are wanted", .hidden) { $0.seats },
        .init("summary", "the state and its cause, without advice", .hidden) { $0.summary },
        .init("episode", "what has led to the state of a node or group, oldest first", .hidden) {
            $0.episode?.lines
        },
        .init("findings", "the findings of `status` about the node or group", .hidden) {
            $0.findings
        },
        .init("shown", "the answer and the newest decisions, for people", .hidden) { $0.shown },
        .init("narrative", "what the command prints for people", .lines) { $0.narrative },
        .init("story", "all decisions as text, for people", .hidden) { $0.story },
        .init("decisions", "the decisions, oldest first", .hidden) { $0.chain.decisions },
    ])

    private var story: [String] {
        [headline] + [chain.rest].compactMap { $0 } + chain.decisions.flatMap { [""] + $0.lines }
    }

    private var answer: String {
        guard case .node(let node) = subject else { return headline }
        return fate(of: node, unlessRemoved: headline)
    }

    private var summary: String {
        guard case .node(let node) = subject else { return headline }
        return fate(
            of: node,
            unlessRemoved: NodeSummary(of: node, in: state, findings: findings ?? [])?.sentence
                ?? headline)
    }

    private func fate(of node: NodeID, unlessRemoved condition: String) -> String {
        let entries = chain.decisions.map(\.entry)
        if let list = ListStory(of: node, in: state) { return list.summary(entries) }
        let fate = WhyRemoved(node: node, state: state, entries: entries).sentence ?? condition
        // The sentence of this finding names the copies already.
        if condition != headline, findings?.first?.cause.code == .lastCopyMissing { return fate }
        return ([fate] + (state.nodes[node].map(CopyWords.history) ?? [])).joined(separator: "; ")
    }

    private var narrative: [String] {
        guard let episode, !isWhole else { return shown }
        let all = CommandText("why", subject.argument(in: state), options: ["--all"], of: cluster)
        let limit =
            chain.rest == nil || chain.read.count == state.head.sequence.value
            ? "" : "not all decisions were read; "
        var lines = [summary] + head.dropFirst() + [""]
        lines += episode.text
        if let sources = episode.sources { lines.append(sources) }
        lines.append("\(limit)`\(all)` shows all decisions in full")
        guard let findings else { return lines }
        if findings.isEmpty, !episode.lines.isEmpty {
            return lines + [
                "", "now:    Muster sees no problem with \(subject.name) that needs a person",
            ]
        }
        if episode.hasEnded(before: findings) {
            lines += [
                "", "Muster has made no decision about the present problem:",
            ]
        }
        return lines + findings.flatMap { [""] + $0.lines }
    }

    /// A decision is added as long as the page has fewer lines.
    private static let pageLines = 24

    private var head: [String] { [answer] + (seats ?? []).map { "  " + $0.sentence } }

    private var shown: [String] {
        if isWhole || (subject.kind != .node && subject.kind != .group) {
            return head + story.dropFirst()
        }
        var lines = head
        var left = chain.decisions[...]
        while lines.count < Self.pageLines + (seats?.count ?? 0), let decision = left.popLast() {
            lines += [""] + decision.lines
        }
        if left.isEmpty, chain.rest == nil { return lines }
        let count = left.isEmpty ? "older decisions" : counted(left.count, "older decision")
        return lines + [
            "",
            "\(count): `\(CommandText("why", subject.name, options: ["--all"], of: cluster))`",
        ]
    }

    private var headline: String {
        switch subject {
        case .node(let node):
            ListStory(of: node, in: state)?.summary(chain.decisions.map(\.entry))
                ?? Messages.headline(of: node, state, advice, in: cluster)
        case .group(let group): headline(of: group)
        case .protected(let copies): copies.answer(chain.decisions.map(\.entry), state) ?? ""
        case .decision(let sequence): "decision \(sequence) of \(state.id.text)"
        case .command: "command \(subject.name) of \(state.id.text)"
        }
    }

    private func headline(of name: GroupID) -> String {
        guard let group = state.groups[name] else {
            return "cluster \(state.id.text) does not know \(name.text)"
        }
        let leader = group.leader.map {
            "\(loss == nil ? "is" : "was last") led by \($0.text) in term \(group.term)"
        }
        let voters = group.voters.map(\.text).joined(separator: " ")
        let version = group.configuration.map { " " + Messages.words($0.version) } ?? ""
        var size = "\(group.desired)"
        if state.isPlaced {
            size = "\(state.replicas(of: group))"
            if let own = group.ownReplicas {
                size += ", as its own settings ask" + (group.isAtMost ? " for at most \(own)" : "")
            }
        }
        return "\(name.text) \(leader ?? "has no known leader"), voters "
            + (voters.isEmpty ? "unknown" : voters + version)
            + "; its target size is \(size), and at least \(state.minimumVoters(of: name)) must remain"
            + (loss.map { "; it \($0)" } ?? "")
    }
}

enum WhySubject {
    enum Kind: String, CaseIterable, ResultConvertible { case node, group, decision, command }

    case node(NodeID)
    case group(GroupID)
    case protected(WhyCopies)
    case decision(SequenceNumber)
    /// A command of a decision, by its id or by the first part of the id: `SEQ:INDEX`.
    case command(SequenceNumber, id: String)

    static let argument = CommandArgument(
        "WHAT", .listed(by: ["nodes"]),
        "a node, the number of a decision, or the id of a command or request; node/NAME "
            + "is unambiguous")

    /// An unknown name counts as the name of a node, because the refusal of a request about an
    /// unknown node explains the problem.
    init(_ call: Invocation, _ state: ClusterState) throws {
        let text = call.argument(Self.argument.name) ?? ""
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        if text.hasPrefix("copies/") {
            self = .protected(WhyCopies(name: String(text.dropFirst(7))))
        } else if text.hasPrefix("node/") {
            self = .node(try call.name(String(text.dropFirst(5)), "node"))
        } else if text.hasPrefix("group/") {
            self = .group(try call.name(String(text.dropFirst(6)), "group"))
        } else if let id = CommandID(text: text) {
            self = .command(id.sequence, id: text)
        } else if let number = UInt64(text), number > 0 {
            self = .decision(SequenceNumber(number))
        } else if parts.count == 2, let number = UInt64(parts[0]), number > 0,
            let index = UInt32(parts[1])
        {
            self = .command(SequenceNumber(number), id: "\(number):\(index)")
        } else if WhyCopies(name: text).isMeant(in: state) {
            self = .protected(WhyCopies(name: text))
        } else {
            let node: NodeID = try call.name(text, "node")
            let group: GroupID = try call.name(text, "group")
            if state.groups[group] == nil {
                self = .node(node)
            } else if state.nodes[node] == nil {
                self = .group(group)
            } else {
                throw CommandError.usage(
                    "a node and a group are both called \"\(text)\"",
                    advice: "use node/\(text) or group/\(text)")
            }
        }
    }

    /// Replaces the id of a request by the decision that answered it.
    func resolved(_ query: Query, _ state: ClusterState) async throws -> WhySubject {
        guard case .node(let name) = self, state.nodes[name] == nil,
            state.requests.contains(where: { $0.id.text == name.text })
        else { return self }
        let places = state.nodes.values.flatMap(\.trail.sequences) + state.trail.sequences
        let entries = try await ChainWalk(query, state).decisions(numbered: Set(places))
        let answer = entries.first { entry in
            entry.decision.events.contains { $0.request?.text == name.text }
        }
        return answer.map { .decision($0.sequence) } ?? self
    }

    /// Nil for the subjects that are explained by single decisions.
    var ofStory: CausalStory.Subject? {
        switch self {
        case .node(let node): .node(node)
        case .group(let group): .group(group)
        case .protected, .decision, .command: nil
        }
    }

    /// How a command line names a node or group, whose name may also mean something else.
    func argument(in state: ClusterState) -> String {
        let isBoth =
            state.nodes[NodeID(unchecked: name)] != nil
            && state.groups[GroupID(unchecked: name)] != nil
        return isBoth || name.first?.isNumber == true ? "\(kind.rawValue)/\(name)" : name
    }

    var kind: Kind {
        switch self {
        case .node: .node
        case .group, .protected: .group
        case .decision: .decision
        case .command: .command
        }
    }

    var name: String {
        switch self {
        case .node(let node): node.text
        case .group(let group): group.text
        case .protected(let copies): copies.name
        case .decision(let sequence): sequence.description
        case .command(_, let id): id
        }
    }
}
