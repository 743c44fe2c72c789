/// The permits of one node, and the count of the stops that use them up (rule 7.11).
///
/// Muster sees that a server stops, but not who has stopped it. So it never ends one owner's permit
/// for a stop that may have been another's:
///
/// - Permits that end by themselves wait for as many stops as they have owners, and end together.
/// - No stop counts while somebody works on the node who may restart it any number of times. That is
///   the owner of an ordinary hold, or of a permit that ends by its owner's word.
///
/// For example, Ann and Bob both have a permit `--until-back`, and each awaits two stops. Ann
/// restarts the node, and both await one. Either Bob restarts it too, or he releases his permit. In
/// that case Ann's permit still awaits one stop, because the first one may have been Bob's.
package struct Permits: Hashable, Sendable {
    /// The oldest first.
    package var all: [Permit] = []
    /// The run of the server whose end is the next stop; nil until the server is seen running.
    package var run: ServerRun?
    /// Only observations from after this moment count: the last grant, or the last change of `run`.
    package var watchedSince = Timestamp.zero

    /// How many permits a node can have.
    package static let countMax = 64

    package init() {}

    /// The permit with this id; nil if the node has none.
    package subscript(id: RequestID) -> Permit? { all.first { $0.id == id } }

    /// Adds a permit.
    package mutating func grant(_ grant: PermitGrant) {
        var permit = grant.permit
        if permit.ending == .back {
            permit.stopsAwaited = (all.filter(\.awaitsStop).map(\.stopsAwaited).max() ?? 0) + 1
            for place in all.indices where all[place].awaitsStop {
                all[place].stopsAwaited = permit.stopsAwaited
            }
        }
        all.append(permit)
        (run, watchedSince) = (grant.run, permit.claim.since)
    }

    /// Notes the end of the server's run.
    ///
    /// - Parameter isHeld: whether the node has an ordinary hold.
    package mutating func noteStop(at moment: Timestamp, isHeld: Bool) {
        let counts = !isHeld && !all.contains(where: \.endsByWord)
        for place in all.indices {
            if counts && all[place].awaitsStop {
                all[place].stopsAwaited -=
                    1
            }
            all[place].lastStop = moment
            all[place].finish?.steadySince = nil
        }
        run = nil
    }

    /// Notes that somebody's hold or permit has ended before the node was seen back. A stop that is not
    /// seen yet may be theirs, so the others wait for the end of a later run.
    package mutating func noteDeparture(at moment: Timestamp) {
        guard all.contains(where: \.awaitsStop) else { return }
        (run, watchedSince) = (nil, moment)
        for place in all.indices { all[place].finish?.steadySince = nil }
    }

    /// Replaces the permit with this id; nil ends it.
    package mutating func replace(_ id: RequestID, with permit: Permit?) {
        all = all.compactMap { $0.id == id ? permit : $0 }
        // No owner has more than one stop.
        let owners = UInt32(all.count(where: \.awaitsStop))
        for place in all.indices { all[place].stopsAwaited = min(all[place].stopsAwaited, owners) }
    }
}

extension NodeState {
    /// The longest hold that allows no stop.
    package var ordinaryHold: Claim? { ordinaryHolds.longest }

    /// The hold or the permit that lasts longest; nil if it has neither. It has no effect after its end.
    package var hold: Claim? {
        guard let permits else { return ordinaryHold }
        return permits.all.reduce(ordinaryHold) { longest, permit in
            longest.flatMap { $0.until >= permit.claim.until ? $0 : nil } ?? permit.claim
        }
    }

    /// Its ordinary holds and all its permits.
    package var holds: [Claim] {
        ordinaryHolds.all + (permits?.all ?? []).map(\.claim)
    }

    /// The moment from which reports show whether it is there: the given one, or the end of its last permit.
    package func earliestUsableReportTime(after moment: Timestamp) -> Timestamp {
        max(moment, lastPermitEnd?.at ?? moment)
    }

    /// Whether somebody may stop it.
    package var hasPermit: Bool { permits != nil || hasOldPermit }
}
