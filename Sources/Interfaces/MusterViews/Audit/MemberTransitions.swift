package import MusterJournal
internal import MusterModel
internal import MusterWire

/// Answers the question: whose membership has this decision changed, and why?
///
/// Who is a member is read from the state after the decision, so the answer agrees with `muster at`.
/// The events only say which nodes to look at, and give the motive.
///
/// For example, decision 40 starts the removal of n3 at the request of ann, and decision 44 records a
/// configuration without n3. Only 44 has a transition, and its motive is remembered from 40.
package struct MemberTransitions {
    private var clusters: [ClusterID: MembershipMemory] = [:]
    private var authors = RequestAuthors()
    private var sources: [ClusterID: TransitionSources] = [:]
    private let inputs = InputReader()

    package init() {}

    /// Takes all decisions of a cluster in their order, from the first one.
    ///
    /// - Parameter state: the state after the decision.
    package mutating func next(_ entry: HistoryEntry, _ state: AnyCluster) -> [MemberTransition] {
        sources[entry.cluster, default: TransitionSources()].note(entry.decision)
        guard entry.decision.events.contains(where: Self.matters) else { return [] }
        let author = authors.author(of: entry.decision)
        var found = clusters[entry.cluster, default: MembershipMemory()].transitions(
            entry, state, author)
        for (index, transition) in found.enumerated() {
            found[index].source = sources[entry.cluster]?.source(
                of: transition, in: entry.decision, inputs)
        }
        return found
    }

    /// Whether `MembershipMemory` or `RequestAuthors` takes note of the event. Most decisions have no such event.
    private static func matters(_ event: Event) -> Bool {
        switch event {
        case .cluster(.policyConfigured), .cluster(.forgotten), .request(.waits),
            .group(.configurationObserved), .group(.deleted), .group(.recreated),
            .change(.started), .change(.ended), .node(.started), .node(.leaveAnnounced),
            .node(.down), .node(.joined), .node(.removed), .node(.forgotten), .list(.wentDown),
            .list(.joinRequested), .list(.joinAbandoned), .list(.memberAdded),
            .list(.memberRemoved):
            true
        default: false
        }
    }
}
