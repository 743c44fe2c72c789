/// Is a program healthy, given the results of its checks?
///
/// The first pass makes it healthy. Three failures in a row end that, and two passes in a row restore it.
/// Each relapse doubles the passes that it needs, so a program that flaps causes few events.
struct CheckStreak {
    private static let failuresToFall = 3
    /// So many passes in a row also make it forget the relapses.
    private static let passesMax = 64

    private(set) var isHealthy = false
    private var passesToRise = 1
    private var (passes, failures) = (0, 0)

    /// Whether it has never passed.
    var isStarting: Bool { !isHealthy && passesToRise == 1 }

    mutating func notePass() {
        (passes, failures) = (passes + 1, 0)
        if isHealthy, passes > Self.passesMax { passesToRise = 1 }
        if passes >= passesToRise { isHealthy = true }
    }

    /// - Parameter hangs: whether the check has had no answer for its whole time. That counts as three failures.
    mutating func noteFailure(hangs: Bool) {
        (passes, failures) = (0, failures + 1)
        guard isHealthy, hangs || failures >= Self.failuresToFall else { return }
        (isHealthy, passesToRise) = (false, min(passesToRise * 2, Self.passesMax))
    }
}
