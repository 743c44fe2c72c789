/// What can happen to the nodes of a service. A new case also needs a weight in `ListFault`.
enum NodeFault {
    case nodeStarts, nodeStops, nodeDies, nodeRestarts, diskLost, nodeLeaves, readinessChanges
    case heartbeatsLost, falseNodeDown, eventRepeated, lateEvent
    case twinStarts, diskRenamed, addressReused
    case serviceStops, massSilence, rollout, newcomerDies
    /// n2 stops, n1 goes on alone and stops, and n2 returns.
    case outdatedMemberReturns
}
