import MusterCommandLine
import MusterJournal
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterVerdicts
import MusterViews
import MusterWire

/// The decisions that explain the current state of something.
struct WhyChain {
    let decisions: [WhyDecision]
    /// Everything that was read to find them, oldest first.
    var read: [HistoryEntry]
    /// A note about omitted decisions.
    var rest: String?

    /// Up to this number, all decisions are read.
    static let countSmall: UInt64 = 4096

    static func isSmall(_ trail: [SequenceNumber], _ state: ClusterState) -> Bool {
        trail.count < Trail.countMax && state.head.sequence.value <= countSmall
    }

    static func find(
        _ subject: WhySubject, _ query: Query, _ state: ClusterState, isWhole: Bool
    ) async throws -> WhyChain {
        let search = WhySearch(walk: ChainWalk(query, state), state: state, subject: subject)
        switch subject {
        case .node(let node):
            if !isWhole, !isSmall([], state), state.membership(of: node) == nil,
                let removal = state.newestTombstone(of: node)
            {
                return try await search.history(ofForgotten: node, removal)
            }
            let copies = state.nodes[node].map { Array($0.sync.keys) } ?? []
            let groups = Set(state.groups(of: node) + copies).sorted()
            return try await search.history(
                state.nodes[node]?.trail.sequences ?? [],
                related: groups.flatMap { state.groups[$0]?.trail.sequences ?? [] }, about: node,
                isWhole: isWhole
            ) { $0.concerns(node, search.inputs) }
        case .protected(let copies):
            return try await search.history(
                [], related: [], about: nil, isWhole: true, copies.concerns)
        case .group(let group):
            return try await search.history(
                state.groups[group]?.trail.sequences ?? [], related: [], about: nil,
                isWhole: isWhole
            ) { entry in entry.decision.events.contains { $0.subject.group == group } }
        case .decision(let sequence): return try await search.change(at: sequence) { _ in true }
        case .command(let sequence, let id):
            return try await search.change(at: sequence) { "\($0):".hasPrefix(id + ":") }
        }
    }
}

private struct WhySearch {
    let walk: ChainWalk
    let state: ClusterState
    let subject: WhySubject
    let inputs = InputReader()

    private func chain(
        _ kept: [HistoryEntry], of all: [HistoryEntry], about node: NodeID?, _ later: WhyOutcomes,
        from oldest: SequenceNumber
    ) async throws -> WhyChain {
        let policy = try await policies(all, from: oldest)
        return WhyChain(
            decisions: kept.map {
                WhyDecision(
                    $0, about: node, policy: policy($0.sequence), later, inputs)
            }, read: all)
    }

    /// The policy at the time of a decision; nil if there was none, or if it is unknown.
    ///
    /// - Parameter entries: must contain every decision of the cluster's own trail since `oldest`.
    private func policies(
        _ entries: [HistoryEntry], from oldest: SequenceNumber
    ) async throws -> (SequenceNumber) -> Policy? {
        var known = entries.filter { $0.decision.newPolicy != nil }
        let trail = state.trail.sequences
        // The policy before the first change is in an earlier decision.
        let missing = Set(trail).subtracting(entries.map(\.sequence))
        if !missing.isEmpty, !known.isEmpty || missing.contains(where: { $0 > oldest }) {
            known += try await walk.decisions(numbered: missing)
                .filter { $0.decision.newPolicy != nil }
        }
        known.sort { $0.sequence < $1.sequence }
        // Whether all changes of the policy since the oldest decision are known.
        let isComplete = trail.count < Trail.countMax || trail.first ?? oldest <= oldest
        return { [known, now = state.policy] sequence in
            let last = known.last { $0.sequence <= sequence }
            return last?.decision.newPolicy ?? (known.isEmpty && isComplete ? now : nil)
        }
    }

    /// - Parameters:
    ///   - trail: the decisions about the subject itself.
    ///   - related: other decisions that may mention it.
    func history(
        _ trail: [SequenceNumber], related: [SequenceNumber], about node: NodeID?, isWhole: Bool,
        _ concerns: (HistoryEntry) -> Bool
    ) async throws -> WhyChain {
        let isWhole = isWhole || WhyChain.isSmall(trail, state)
        let others = related + state.trail.sequences
        let first = SequenceNumber(1)
        let oldest = isWhole ? first : trail.first ?? others.first ?? first
        let listed = Set(trail + others).filter { $0 >= oldest }
        // A story with gaps cannot tell where its episode begins, so a short journal is read in any case.
        let read =
            isWhole || (walk.headOffset?.value ?? .max) <= WhyChain.countSmall
            ? try await walk.decisions(from: first) : try await walk.decisions(numbered: listed)
        let found = isWhole ? read : read.filter { listed.contains($0.sequence) }
        let freezes = node.map { Self.freezes(found, $0) } ?? []
        let kept = found.filter { concerns($0) || freezes.contains($0.sequence) }
        if kept.isEmpty {
            throw CommandError(
                .notFound,
                """
                there are no decisions about "\(subject.name)" in cluster "\(state.id.text)"
                """,
                advice: """
                    `\(CommandText("nodes", of: state.id).description)` and \
                    `\(CommandText("groups", of: state.id).description)` list the nodes and groups; \
                    for a queue or stream that was given up, use copies/NAME
                    """)
        }
        var chain = try await chain(
            kept, of: found, about: node, WhyOutcomes(found), from: oldest)
        chain.read = read
        if !isWhole && trail.count == Trail.countMax {
            chain.rest = "(older decisions are omitted; see --all)"
        }
        return chain
    }

    /// The state has no trail of a forgotten node, so its decisions are searched around the time of
    /// its removal. The search widens until it has the beginning and the end of that removal.
    func history(ofForgotten node: NodeID, _ removal: Tombstone) async throws -> WhyChain {
        if let center = try await walk.sequence(near: removal.at)?.value {
            for reach in [128, 1024, WhyChain.countSmall] {
                let first = center - min(reach, center - 1)
                let last = min(center + reach / 4, state.head.sequence.value)
                let found = try await walk.decisions(
                    numbered: Set((first...last).map { SequenceNumber($0) }))
                let kept = found.filter { $0.concerns(node, inputs) }
                guard Self.containsWholeRemoval(removal, kept) else { continue }
                var chain = try await chain(
                    kept, of: found, about: node, WhyOutcomes(found), from: SequenceNumber(first))
                chain.rest = "(only the decisions around its removal were read; see --all)"
                return chain
            }
        }
        return try await history([], related: [], about: node, isWhole: true) {
            $0.concerns(node, inputs)
        }
    }

    /// Whether the decisions about a node have its removal, the change that led to it, and the silence
    /// or the wish that caused that change.
    private static func containsWholeRemoval(_ removal: Tombstone, _ entries: [HistoryEntry])
        -> Bool
    {
        var hasChange = removal.reason == .external
        var hasCause = removal.reason != .silence && removal.reason != .leave
        for event in entries.filter({ $0.decision.at <= removal.at }).flatMap(\.decision.events) {
            switch event {
            case .change(.started(let change, _))
            where change.node == removal.node && change.kind.removesMember: hasChange = true
            case .node(.down(removal.node, _, _)), .node(.leaveAnnounced(removal.node, _)):
                hasCause = true
            default: continue
            }
        }
        return hasChange && hasCause && entries.contains { $0.decision.at == removal.at }
    }

    /// The decisions that blocked and unblocked all removals while the node's was pending.
    private static func freezes(
        _ entries: [HistoryEntry], _ node: NodeID
    ) -> Set<SequenceNumber> {
        var isPending = false
        var found: Set<SequenceNumber> = []
        for entry in entries {
            if isPending, entry.decision.isRestore { found.insert(entry.sequence) }
            for event in entry.decision.events {
                switch event {
                case .removal(.scheduled(node, _, _)): isPending = true
                case .removal(.cancelled(node, _)), .node(.removed(node, _, _)): isPending = false
                case .cluster(.calmed), .cluster(.thawed), .cluster(.timeGap), .cluster(.frozen),
                    .cluster(.blinded), .cluster(.sighted), .cluster(.paused),
                    .cluster(.resumed), .cluster(.pauseEnded):
                    if isPending { found.insert(entry.sequence) }
                default: continue
                }
            }
        }
        return found
    }

    /// The decision, the one that started its change, and those with the outcomes of its commands.
    ///
    /// - Parameter isWanted: selects the commands.
    func change(
        at sequence: SequenceNumber, _ isWanted: (CommandID) -> Bool
    ) async throws -> WhyChain {
        // Related decisions are close to it.
        let reach: UInt64 = 512
        let number = sequence.value
        let oldest = SequenceNumber(number > reach ? number - reach : 1)
        let newest = SequenceNumber(number > .max - reach ? .max : number + reach)
        let found =
            sequence > state.head.sequence
            ? [] : try await walk.decisions(from: oldest, through: newest)
        guard let center = found.first(where: { $0.sequence == sequence }) else {
            throw CommandError(
                .notFound,
                """
                cluster "\(state.id.text)" has no decision \(sequence); the newest is \
                \(state.head.sequence)
                """,
                advice: "`muster log` lists the decisions")
        }
        let commands = center.commands.filter(isWanted)
        if subject.kind == .command, commands.isEmpty {
            throw CommandError(
                .notFound,
                "decision \(sequence) of \"\(state.id.text)\" has no command \(subject.name)",
                advice: """
                    `muster log` and `\(CommandText("commands", of: state.id).description)` show the \
                    commands
                    """)
        }
        let later = WhyOutcomes(found)
        var wanted = later.decisions(of: commands).union([sequence])
        if let start = Self.start(of: center, found) { wanted.insert(start.sequence) }
        return try await chain(
            found.filter { wanted.contains($0.sequence) }, of: found, about: nil, later,
            from: oldest)
    }

    /// The decision that started the change which a timer continued.
    private static func start(
        of entry: HistoryEntry, _ entries: [HistoryEntry]
    ) -> HistoryEntry? {
        let node: NodeID
        if case .timer(.removal(let subject)) = entry.decision.cause {
            node = subject
        } else if let place = entry.decision.stepPlace {
            node = place.node
        } else {
            return nil
        }
        return entries.last { earlier in
            earlier.sequence < entry.sequence
                && earlier.decision.events.contains { event in
                    switch event {
                    case .change(.started(let change, _)):
                        change.node == node || change.joiningNode.node == node
                    case .move(.started(let group, _, _)):
                        entry.decision.cause == .timer(.seats(group))
                    case .removal(.scheduled(node, _, _)): true
                    default: false
                    }
                }
        }
    }
}

extension HistoryEntry {
    /// Whether one of its events mentions the node, or its input is about the node.
    fileprivate func concerns(_ node: NodeID, _ inputs: InputReader) -> Bool {
        decision.events.contains { event in
            if event.subject.node == node { return true }
            return switch event {
            case .group(.leaderObserved(_, let leader, _)): leader == node
            case .group(.driftDetected(_, let appeared, let vanished, let changed)):
                (appeared + vanished + changed).contains(node)
            case .cluster(.frozen(let silent)): silent.contains(node)
            case .group(.configurationObserved(_, _, let members, _)):
                members.contains { $0.node == node }
            case .request(.rejected), .request(.completed): CauseView(decision, inputs).node == node
            default: false
            }
        }
    }
}

extension Decision {
    /// The policy that it configures.
    var newPolicy: Policy? {
        for case .cluster(.policyConfigured(let policy)) in events { return policy }
        return nil
    }
}
