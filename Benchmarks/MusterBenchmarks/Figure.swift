/// A measured figure with its baseline from the same run.
package struct Figure: Sendable {
    package var name: String
    package var value: Double
    package var unit: String
    /// The value for comparison, in the same unit; nil if there is none.
    package var baseline: Double?
    /// The wanted ratio; nil if the figure has no target.
    package var wanted: Wanted?

    /// A limit for value / baseline.
    package struct Wanted: Sendable {
        let bound: Double
        let isLeast: Bool

        package static func atLeast(_ bound: Double) -> Self { Self(bound: bound, isLeast: true) }
        package static func atMost(_ bound: Double) -> Self { Self(bound: bound, isLeast: false) }
    }

    package init(
        _ name: String, _ value: Double, _ unit: String, baseline: Double? = nil,
        wanted: Wanted? = nil
    ) {
        self.name = name
        self.value = value
        self.unit = unit
        self.baseline = baseline
        self.wanted = wanted
    }

    /// Measures a figure and its baseline in turns, so that a change in the speed of the machine
    /// affects both.
    ///
    /// - Parameter round: measures each of them once.
    /// - Returns: the round with the median ratio.
    package static func median(ofRounds count: Int, _ round: () async throws -> Figure) async throws
        -> Figure
    {
        var figures: [Figure] = []
        for _ in 0..<count { figures.append(try await round()) }
        return figures.sorted { $0.ratio ?? 0 < $1.ratio ?? 0 }[count / 2]
    }

    /// value / baseline.
    package var ratio: Double? { baseline.map { $0 == 0 ? 0 : value / $0 } }

    /// Whether the ratio is within its limit; nil without a target.
    package var isMet: Bool? {
        guard let wanted, let ratio else { return nil }
        return wanted.isLeast ? ratio >= wanted.bound : ratio <= wanted.bound
    }
}
