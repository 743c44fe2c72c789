package import MusterModel

/// Is a command that prints decisions behind the journal?
///
/// The command notes where the journal ends. If it has not printed everything before that end a few seconds
/// later, it is behind by at least that time. So no clocks of different machines are compared.
package struct ReadingLag {
    /// What the user should be told.
    package enum Notice: Equatable {
        case behind(Duration)
        case caughtUp
    }

    private var goal: (ends: SortedMap<Int32, Offset>, noted: Duration)?
    /// When the user was last told of a lag; nil if there is none.
    private var told: Duration?

    private static let lagMin = Duration.seconds(3)
    private static let repetition = Duration.seconds(10)

    package init() {}

    /// Whether everything before the last ends was printed.
    package var needsEnds: Bool { goal == nil }

    /// All times are monotonic.
    package mutating func note(ends: SortedMap<Int32, Offset>, at now: Duration) {
        goal = (ends, now)
    }

    /// Call it before each decision is printed.
    package mutating func notice(at now: Duration) -> Notice? {
        guard let goal, now - goal.noted >= Self.lagMin else { return nil }
        if let told, now - told < Self.repetition { return nil }
        told = now
        return .behind(now - goal.noted)
    }

    /// Call it when everything before these positions was printed.
    package mutating func notice(printedUpTo positions: SortedMap<Int32, Offset>, at now: Duration)
        -> Notice?
    {
        guard let goal, goal.ends.allSatisfy({ positions[$0.key] ?? .zero >= $0.value }) else {
            return nil
        }
        self.goal = nil
        // Much may have been appended while it took long to get here.
        guard now - goal.noted < Self.lagMin, told.take() != nil else { return nil }
        return .caughtUp
    }
}
