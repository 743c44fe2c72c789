internal import MusterCore
internal import MusterManager
internal import MusterModel

// A person who does what `muster status` advises.

extension World {
    /// Follows the first advice that was not followed recently.
    ///
    /// - Parameter again: whether advice counts that was followed before.
    /// - Returns: false if there is none.
    mutating func followAdvice(again: Bool) -> Bool {
        let open = state.openAdvice(evidence: heard, at: logNow)
        let next = open.first { each in
            if options.hasReturningDisks, !isPrinted(each.advice) { return false }
            if each.advice.action.node == Liars.outsider.node {
                return each.advice.action == .forget(node: Liars.outsider.node)
            }
            if case .stray(let node) = each.subject { return isRightToAccept(node) }
            if case .shortLog(let node) = each.subject { return hasAllEntries(node) }
            // Only a person knows which data is the right one.
            if case .adopt(let node?) = each.advice.action { return hasTheRightData(node) }
            // Here every other server returns.
            if case .server(let node) = each.subject {
                guard each.advice.action == .replace(node: node, with: node),
                    place(of: node).map(hasBrokenServers) == true
                else { return false }
            }
            return followed[each.advice].map { again && now - $0 > Self.patience / 3 } ?? true
        }
        guard let next else { return false }
        followed[next.advice] = now
        advised = (RequestID(unchecked: "r\(requests)"), state.head.sequence)
        request(next.advice.action, next.advice.overrides, risking: next.advice.riskedGroups)
        let action = "\(next.advice.action)".prefix { $0 != "(" }
        let obstacle = next.refusal.map { "\($0.code)" } ?? "its state"
        return note("follows the advice on \(obstacle): \(action)")
    }

    /// The request that follows an advice is accepted, unless something else was decided in between.
    var refusedAdvice: Breach? {
        guard let advised, state.head.sequence == advised.before.next,
            case .rejected(let refusal)? = state.requests.last(where: { $0.id == advised.request })?
                .outcome
        else { return nil }
        return Breach(.adviceIsAccepted, "\(advised.request) was refused: \(refusal.code)")
    }
}
