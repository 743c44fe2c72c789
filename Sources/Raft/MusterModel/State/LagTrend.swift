/// Tells whether a member that is behind comes closer to its leader.
///
/// A lag varies from view to view, so only a new lowest one counts. After a burst of writes, the lag at
/// its end is the one to beat.
package struct LagTrend: Hashable, Sendable {
    private var toBeat = UInt64.max
    private var isInBurst = false

    /// A burst at least doubles the lag, and adds so many entries.
    private static let burstMin: UInt64 = 1000

    package init() {}

    /// Takes the next lag, in entries.
    ///
    /// - Returns: whether it is progress.
    package mutating func isProgress(_ lag: UInt64) -> Bool {
        if lag < toBeat {
            (toBeat, isInBurst) = (lag, false)
            return true
        }
        if isInBurst || lag - toBeat >= max(toBeat, Self.burstMin) {
            (toBeat, isInBurst) = (lag, true)
        }
        return false
    }
}
