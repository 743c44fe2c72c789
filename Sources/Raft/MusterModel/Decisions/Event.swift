/// A change of the state. Nothing else changes it.
///
/// The events of each subject are an enumeration of their own, so that the fold, the sentences and the
/// stored form name each of them. Large cases are `indirect`, so that events are small and cheap to
/// copy.
package enum Event: Hashable, Sendable {
    case cluster(ClusterEvent)
    case node(NodeEvent)
    case group(GroupEvent)
    case request(RequestEvent)
    case proposal(ProposalEvent)
    case removal(RemovalEvent)
    case change(ChangeEvent)
    case seats(SeatEvent)
    case step(StepEvent)
    case command(CommandEvent)
    case move(MoveEvent)
    indirect case list(DescribedListEvent)
    indirect case old(OldEvent)

    /// Why a hold or a pause has ended.
    package typealias ReleaseReason = ClaimEnd.Reason
}

extension Event {
    /// The node and the group of the event; neither for the whole cluster.
    package var subject: (node: NodeID?, group: GroupID?) {
        switch self {
        case .cluster: (nil, nil)
        case .node(let event): event.subject
        case .group(let event): (event.node, event.group)
        case .request(.accepted(_, let node)), .request(.waitEnded(_, let node)): (node, nil)
        case .request(.waits(let waiting)): (waiting.request.action.node, nil)
        case .request: (nil, nil)
        case .proposal(let event): (event.node, nil)
        case .removal(let event): (event.node, nil)
        case .change(let event): (event.node, nil)
        case .seats(let event): (event.node, nil)
        case .step(let event): event.subject
        case .command(let event): event.subject
        case .move(let event): event.subject
        case .list(let event): (event.node, nil)
        case .old(let event): event.subject
        }
    }
}
