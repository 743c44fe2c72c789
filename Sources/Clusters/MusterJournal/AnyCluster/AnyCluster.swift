package import MusterChain
package import MusterList
import MusterListMachine
import MusterListMessages
package import MusterModel
import MusterRaftMachine
import MusterState
package import MusterWire

/// The state of a cluster of any kind: a list of members, or a Raft cluster. One log can have both.
///
/// Each kind has its own fold. This type says which one applies, and carries the state over when the kind
/// changes (rule 10.11):
///
/// ```
///                 a short nodeUp, or --membership events
///  Raft, or open ───────────────────────────────────────► list
///                ◄───────────────────────────────────────
///                      --membership raft, or forget
/// ```
package struct AnyCluster: Sendable {
    /// Nil unless the cluster is a list of members.
    package private(set) var list: MemberList?
    /// The state of a Raft cluster. For a list, its description if `isDescribed`, and otherwise nothing.
    private var state: ClusterState
    private var isDescribed = false

    /// - Parameter state: a Raft cluster, or the description of a list.
    package init(_ state: ClusterState) {
        self.state = state
        if state.hasMemberList { list = MemberList(translating: state) }
    }

    /// Nil for a list of members.
    package var raft: ClusterState? { list == nil ? state : nil }

    /// The state in the form that views read. For a list, a reader that decodes for people has it at hand.
    /// Otherwise it is made from all nodes.
    package var described: ClusterState {
        guard let list, !isDescribed else { return state }
        return ClusterState(describing: list)
    }

    /// Asks the list or the Raft cluster, whichever this is.
    package func either<Answer>(
        _ ofList: (MemberList) -> Answer, _ ofRaft: (ClusterState) -> Answer
    ) -> Answer {
        if let list { ofList(list) } else { ofRaft(state) }
    }

    /// Whether the first node will decide the kind of the cluster.
    package var isKindOpen: Bool {
        guard list == nil, state.nodes.isEmpty, state.announced.isEmpty, state.groups.isEmpty else {
            return false
        }
        return state.policy == nil || state.kindChoice != nil && state.replicas == 0
    }

    package mutating func seal(from first: SequenceNumber, hash: Hash) {
        if list == nil { state.head.hash = hash } else { list?.seal(from: first, hash: hash) }
    }

    private mutating func evolveList(_ decision: AnyDecision, hash: Hash) {
        if list == nil { (list, isDescribed) = (MemberList(translating: state), false) }
        let applied = decision.ofList
        list?.evolve(applied, hash: hash)
        guard let list else { return }
        if !list.isConfigured { return endList(list, decision.described) }
        guard decision.isForPeople else { return dropDescription() }
        if isDescribed { state.describe(list, after: applied) } else { prepareForPeople() }
    }

    private mutating func dropDescription() {
        if isDescribed || !state.nodes.isEmpty { (state, isDescribed) = (.zero, false) }
    }

    /// What Raft's fold knows of every cluster stays: its place in the chain, its requests, and its pauses.
    private mutating func endList(_ ended: MemberList, _ decision: MusterModel.Decision) {
        state = ClusterState(describing: ended)
        (state.memberList, state.policy, list) = (nil, nil, nil)
        for (place, event) in decision.events.enumerated() {
            guard case .cluster = event else { continue }
            state.apply(event, id: CommandID(event: place, ofDecision: ended.head))
        }
    }
}

extension AnyCluster: ClusterFold {
    package init(id: ClusterID, genesis: Hash) { self.init(ClusterState(id: id, genesis: genesis)) }

    package static func decisions(
        in value: UnsafeRawBufferPointer, _ envelope: JournalEnvelope, _ json: JSONReader,
        _ decoding: Decoding
    ) throws(DecisionError) -> [AnyDecision] {
        var found =
            if envelope.lastOfBatch == nil {
                [
                    AnyDecision(
                        try JournalRecordReader(json).decision(
                            of: value, withEvent: decoding.withEvents))
                ]
            } else {
                try MemberList.decisions(in: value, envelope, json, decoding).map(AnyDecision.init)
            }
        for place in found.indices { found[place].isForPeople = decoding.isForPeople }
        return found
    }

    package mutating func evolve(_ decision: AnyDecision, hash: Hash) {
        guard list == nil, case .single(let single) = decision.content else {
            return evolveList(decision, hash: hash)
        }
        state.evolve(single, hash: hash)
        guard state.policy?.membership == .events else { return }
        (list, isDescribed) = (MemberList(translating: state), false)
        if decision.isForPeople { prepareForPeople() }
    }

    package var id: ClusterID {
        get { list?.id ?? state.id }
        set { if list == nil { state.id = newValue } else { list?.id = newValue } }
    }

    package var head: Head {
        get { list?.head ?? state.head }
        set { if list == nil { state.head = newValue } else { list?.head = newValue } }
    }

    package var at: Timestamp { list?.at ?? state.at }
    package var next: SortedMap<TopicPartition, Offset> { list?.next ?? state.next }
    package var isKept: Bool { list != nil || state.isKept }
    package var isConsistent: Bool { list?.isConsistent ?? state.isConsistent }
    package var isCheapToCopy: Bool { list == nil }

    package mutating func shareMemory(changedBy decision: AnyDecision, with ahead: AnyCluster) {
        guard case .list(let decision) = decision.content, let other = ahead.list else { return }
        list?.shareMemory(changedBy: decision, with: other)
    }

    package func nodesLeaving(in decision: AnyDecision) -> [NodeID] {
        guard list == nil, case .single(let single) = decision.content else { return [] }
        return state.nodesLeaving(in: single)
    }

    package mutating func prepareForPeople() {
        guard let list, !isDescribed else { return }
        (state, isDescribed) = (ClusterState(describing: list), true)
    }

    package static var zero: Self { Self(.zero) }

    package mutating func visitInSnapshot<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "list", &list, "The state of a list of members. It stands in place of the next fields.")
        if list != nil { return }
        try state.visitInSnapshot(&field)
        // 0.46.0 has stored lists in this form.
        if state.hasMemberList { self = Self(state) }
    }
}
