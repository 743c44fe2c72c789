/// The permits of one node, and what Muster has seen of its server meanwhile (rule 7.11).
///
/// Muster sees that a server stops, but not who has stopped it. So a stop ends no permit. It only starts
/// the settling time again.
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
        all.append(grant.permit)
        (run, watchedSince) = (grant.run, grant.permit.claim.since)
    }

    /// Notes the end of the server's run.
    package mutating func noteStop(at moment: Timestamp) {
        for place in all.indices {
            all[place].lastStop = moment
            all[place].finish?.steadySince = nil
        }
        run = nil
    }

    /// Replaces the permit with this id; nil ends it.
    package mutating func replace(_ id: RequestID, with permit: Permit?) {
        all = all.compactMap { $0.id == id ? permit : $0 }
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
