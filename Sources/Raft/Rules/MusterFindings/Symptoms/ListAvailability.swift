internal import MusterList
internal import MusterModel

/// Can a list serve its clients, and does it have its data?
///
/// A list without a ready member is an outage, and gets one symptom for that. Two lists are none: one that is not
/// founded yet, and an empty one in which no node waits. Silence never empties a list, so somebody has wanted that.
struct ListAvailability {
    let list: ListDescription
    let hasData: Bool
    let nodes: [ListedNode]

    private var members: [ListedNode] { nodes.filter(\.isMember) }

    var symptoms: [Symptom] {
        let absent = members.filter { $0.liveness != .up }
        let isNoneUp = absent.count == members.count
        let silence = Symptom(
            .nodesSilent, .list(.outage(members: list.memberCount)), isNoneUp ? .loss : .trouble,
            nodes: absent.map(\.name), since: absent.map(\.livenessSince).max())
        let lack = symptomIfDataIsMissing ?? (isNoneUp ? nil : symptomIfNoneIsReady)
        return [lack, list.hasOutage ? silence : nil].compactMap(\.self) + symptomsOfAbsentData
    }

    /// The members that are not up, and whose places others have taken (rule 10.6). These went first.
    var replaced: [NodeID] {
        let missing = members.filter { $0.liveness != .up && (hasData || $0.isSilent) }
        return missing.sorted { $0.livenessSince < $1.livenessSince }
            .dropLast(list.unreplacedCount ?? missing.count).map(\.name)
    }

    private var symptomIfDataIsMissing: Symptom? {
        guard hasData, list.origin != nil, !nodes.contains(where: \.isSynced) else { return nil }
        let waiting = nodes.filter(\.isCandidate)
        let isUnused = members.isEmpty && waiting.allSatisfy(\.isExcluded)
        return Symptom(
            .lastCopyMissing, .list(.noData), isUnused ? .notice : .loss,
            nodes: waiting.map(\.name))
    }

    private var symptomIfNoneIsReady: Symptom? {
        if members.contains(where: { $0.notReady == nil }) { return nil }
        let onsets = members.compactMap(\.notReadySince)
        return Symptom(
            .noReadyMember, .list(.noneReady), .loss, nodes: members.map(\.name),
            since: onsets.count == members.count ? onsets.max() : nil)
    }

    /// Rules 10.16 and 10.17: the members that have better data than the sources have.
    private var symptomsOfAbsentData: [Symptom] {
        let sources = nodes.filter(\.isSource)
        guard hasData, !sources.isEmpty else { return [] }
        let doubted = sources.allSatisfy(\.isDataUnconfirmed) ? sources.map(\.name) : []
        return nodes.compactMap { node -> Symptom? in
            guard node.isSynced, node.liveness == .down || node.displacement != nil else {
                return nil
            }
            let isLastConfirmed = !doubted.isEmpty && !node.isDataUnconfirmed
            guard node.mayHaveNewestData || isLastConfirmed else { return nil }
            return Symptom(
                .dataAway, .list(.dataAway(unconfirmed: isLastConfirmed ? doubted : [])),
                nodes: [node.name], since: node.displacement?.since ?? node.livenessSince)
        }
    }
}

extension ListedNode {
    /// Nil if it is ready, or if the state does not have the time.
    fileprivate var notReadySince: Timestamp? {
        switch notReady {
        case .leaving: leavingSince
        case .down, .silent: livenessSince
        case .drained: drains.all.map(\.since).min()
        case .displaced: displacement?.since
        case .notMember, .notSynced, .unready, nil: nil
        }
    }
}
