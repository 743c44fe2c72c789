/// Rule 3.8: a score that grows each time a node comes or goes, and halves every ten minutes. It
/// uses only integers, so that each process computes the same score.
///
/// Only the score at the last change is stored. Later values are computed from it.
@usableFromInline
package struct FlapScore: Hashable, Sendable {
    /// The score at `since`.
    package var points: Int64
    /// When the score last grew.
    package var since: Timestamp
    /// Whether the node was damped then.
    package var isFlapping: Bool

    /// Points for a node that was down.
    package static let down: Int64 = 1000
    /// Points for a node that was only suspect.
    package static let suspected: Int64 = 300
    /// The score from which a node is damped.
    package static let dampedFrom: Int64 = 2500
    /// The score below which damping ends.
    package static let dampedUntil: Int64 = 1000
    /// The maximum score. It limits damping to three halvings.
    package static let pointsMax: Int64 = 8000
    /// The time in which a score halves.
    package static let halfLife: Duration = .seconds(600)

    package init(points: Int64 = 0, since: Timestamp = .zero, isFlapping: Bool = false) {
        self.points = points
        self.since = since
        self.isFlapping = isFlapping
    }

    /// The score at a moment, with linear interpolation between halvings.
    package func points(at moment: Timestamp) -> Int64 {
        let (age, half) = ((moment - since).milliseconds, Self.halfLife.milliseconds)
        if age <= 0 || points == 0 { return points }
        let halvings = age / half
        if halvings >= 63 { return 0 }
        let whole = points >> halvings
        return whole - (whole - whole >> 1) * (age % half) / half
    }

    /// Whether the node is damped at a moment.
    package func isFlapping(at moment: Timestamp) -> Bool {
        isFlapping && points(at: moment) >= Self.dampedUntil
    }

    /// When damping ends; nil if the node is not damped.
    package func endOfFlapping(after moment: Timestamp) -> Timestamp? {
        guard isFlapping(at: moment) else { return nil }
        var (low, high) = (moment, since + Self.halfLife * 4)
        while high - low > .milliseconds(1) {
            let middle = low + .milliseconds((high - low).milliseconds / 2)
            if isFlapping(at: middle) { low = middle } else { high = middle }
        }
        return high
    }

    /// Adds points.
    package mutating func add(_ more: Int64, at moment: Timestamp) {
        let wasDamped = isFlapping(at: moment)
        points = min(Self.pointsMax, points(at: moment) + more)
        since = max(since, moment)
        isFlapping = wasDamped || points >= Self.dampedFrom
    }
}
