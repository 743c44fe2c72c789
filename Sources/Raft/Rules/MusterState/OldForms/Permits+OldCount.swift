import MusterModel

// Old releases ended a permit with the ending `back` after as many stops as such permits had owners. No rule
// reads that count. The fold keeps it, so that old decisions lead to the same state.

extension Permits {
    /// Updates the count after the event was applied.
    ///
    /// - Parameter isHeld: whether the node has an ordinary hold.
    mutating func countStops(after event: NodeEvent, at now: Timestamp, isHeld: Bool) {
        let waiting = all.indices.filter { all[$0].awaitsStop }
        switch event {
        case .stopAllowed(_, _, let grant?) where grant.permit.ending == .back:
            let newest = all.count - 1
            let earlier = waiting.filter { $0 != newest }
            let count = (earlier.map { all[$0].stopsAwaited }.max() ?? 0) + 1
            for place in earlier + [newest] { all[place].stopsAwaited = count }
        case .wentAway where !isHeld && !all.contains(where: \.endsByWord):
            for place in waiting { all[place].stopsAwaited -= 1 }
        case .permitChanged, .released(_, .back, _?): limitCounts(to: waiting.count)
        case .released(_, _, _?):
            limitCounts(to: waiting.count)
            awaitLaterStop(after: now)
        case .released, .holdEnded: awaitLaterStop(after: now)
        default: break
        }
    }

    /// A stop that is not seen yet may belong to the claim that has just ended.
    private mutating func awaitLaterStop(after moment: Timestamp) {
        guard all.contains(where: \.awaitsStop) else { return }
        (run, watchedSince) = (nil, moment)
        for place in all.indices { all[place].finish?.steadySince = nil }
    }

    private mutating func limitCounts(to owners: Int) {
        for place in all.indices {
            all[place].stopsAwaited = min(all[place].stopsAwaited, UInt32(owners))
        }
    }
}

extension Permit {
    fileprivate var endsByWord: Bool { ending == .finished || finish != nil }
    fileprivate var awaitsStop: Bool { !endsByWord && stopsAwaited > 0 }
}
