package import MusterJournal
import MusterList
import MusterListMachine
package import MusterManagerCore
package import MusterModel
import MusterWire

/// Passes each question about a cluster to the state machine of its kind. It has no rules of its own.
package struct AnyMachine: StateMachine, Sendable {
    /// A fact or a request. It is a class because it is large, and moves from queue to queue.
    package final class Message: Sendable {
        let input: MusterModel.Input
        /// Nil unless the input has its short form.
        let objectionOfRaft: RaftObjection?

        init(input: MusterModel.Input, objectionOfRaft: RaftObjection?) {
            self.input = input
            self.objectionOfRaft = objectionOfRaft
        }
    }

    var raft = RaftMachine()
    var list = ListMachine()

    package init() {}

    // MARK: Inputs

    package static func isRequest(_ message: Message) -> Bool {
        RaftMachine.isRequest(message.input)
    }

    package mutating func note(_ message: Message, _ heard: Heard, in cluster: AnyCluster) -> Urge {
        cluster.raft.map { raft.note(message.input, heard, in: $0) } ?? .none
    }

    package mutating func decision(
        on message: Message, _ heard: Heard, event: [UInt8], in cluster: AnyCluster, _ turn: Turn
    )
        -> (decision: AnyDecision, then: Urge)?
    {
        let input = message.input
        switch cluster.jurisdiction(over: input, allowsShortDelay: turn.allowsShortRemovalDelay) {
        case .nobody: return nil
        case .raft: break
        case .list(let state, let content):
            let translated = ListMachine.Input(content, correlation: input.correlation)
            guard
                let (decision, urge) = list.decision(
                    on: translated, heard, event: event, in: state, turn)
            else { return nil }
            if let recorded = cluster.recorded(decision, on: input) { return (recorded, urge) }
        }
        guard let state = cluster.raft,
            var answer = raft.decision(on: input, heard, event: event, in: state, turn)
        else { return nil }
        answer.decision.kindChoice = cluster.kindChoice(for: input, decided: answer.decision.events)
        return (AnyDecision(answer.decision), answer.then)
    }

    /// Every kind of cluster folds such a record of format 1.
    package static func substitute(
        for decision: AnyDecision, on message: Message, because reason: String
    ) -> AnyDecision {
        AnyDecision(
            RaftMachine.substitute(for: decision.described, on: message.input, because: reason))
    }

    // MARK: Evaluations

    package mutating func beginEvaluation(
        of cluster: AnyCluster, _ urge: Urge, _ sight: SightChange?, at time: Timestamp,
        deadline: Timestamp?
    ) {
        if let state = cluster.list {
            list.beginEvaluation(of: state, urge, sight, at: time, deadline: deadline)
        }
        if let state = cluster.raft {
            raft.beginEvaluation(of: state, urge, sight, at: time, deadline: deadline)
        }
    }

    package mutating func nextDecision(in cluster: AnyCluster, _ turn: Turn) -> AnyDecision? {
        if let state = cluster.list {
            return list.nextDecision(in: state, turn).map(AnyDecision.init)
        }
        return cluster.raft.flatMap { raft.nextDecision(in: $0, turn) }.map(AnyDecision.init)
    }

    package mutating func noteAppended(_ decision: AnyDecision) {
        switch decision.content {
        case .single(let decision): raft.noteAppended(decision)
        case .list(let decision): list.noteAppended(decision)
        }
    }

    package func deadline(in cluster: AnyCluster) -> Timestamp? {
        cluster.either(list.deadline, raft.deadline)
    }

    // MARK: Results

    package func view(
        of node: NodeID, in cluster: AnyCluster, listener: UInt64?, correlation: String
    ) -> View? {
        cluster.either(
            { list.view(of: node, in: $0, listener: listener, correlation: correlation) },
            { raft.view(of: node, in: $0, listener: listener, correlation: correlation) })
    }

    package mutating func nodesWithNewViews(
        in cluster: AnyCluster, at time: Timestamp, now: Duration
    ) -> [NodeID] {
        cluster.raft.map { raft.nodesWithNewViews(in: $0, at: time, now: now) } ?? []
    }

    package mutating func beginPublishing() { raft.beginPublishing() }

    package mutating func notePublished(
        in cluster: AnyCluster, except unacknowledged: Set<CommandID>
    ) -> Urge {
        cluster.list.map { list.notePublished(in: $0, except: unacknowledged) } ?? .none
    }
}
