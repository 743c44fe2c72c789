internal import MusterModel
internal import MusterTesting

/// Restarts the managers that have ended, and divides the partitions among those that answer, as a
/// supervisor and a consumer group do. Each manager learns its share at another time.
struct ManagerGroup {
    let size: Int
    /// The times in which two managers may have worked on one partition.
    private(set) var handovers: [ClosedRange<Timestamp>] = []
    private let stage: ListStage
    private var dice: SeededGenerator
    /// Until when a manager is not restarted, or gets no partitions.
    private var absentUntil: [Timestamp]
    /// The managers of the last division; nil if a new one is needed.
    private var sharers: [Int]?
    private var overlapEnd: Timestamp?

    init(size: Int, on stage: ListStage, seed: UInt64) {
        (self.size, self.stage) = (size, stage)
        dice = SeededGenerator(seed: seed)
        absentUntil = Array(repeating: .zero, count: size)
    }

    mutating func work() async throws {
        guard !stage.isLogAway else { return }
        let present = (0..<size).filter { absentUntil[$0] <= stage.now }
        for number in present where !stage.runningManagers.contains(number) {
            try await stage.startManager(number)
            sharers = nil
        }
        if let end = overlapEnd, end <= stage.now { (overlapEnd, sharers) = (nil, nil) }
        guard present != sharers else { return }
        sharers = present
        noteHandover(lasting: .zero)
        let shift = dice.pick(size)
        for (place, number) in present.enumerated() {
            let share = (0..<stage.log.width).filter { (Int($0) + shift) % present.count == place }
            stage.assign(Set(share), to: number, after: dice.time(1, 600))
        }
    }

    mutating func apply(_ fault: ListFault.OfManager, to number: Int, for duration: Duration) {
        noteHandover(lasting: duration)
        switch fault {
        case .managerCrashesBetweenAppends:
            return stage.crashManager(number, afterAppends: dice.pick(8))
        case .managersOverlap:
            overlapEnd = stage.now + duration
            return stage.assign(Set(0..<stage.log.width), to: number)
        case .managerCrashes: stage.crashManager(number)
        case .managerStops: stage.stopManager(number)
        case .managerPaused: stage.pauseManager(number, for: duration)
        case .managerCutOff: stage.cutManager(number, for: duration)
        }
        // The others get its partitions, and nobody tells it.
        absentUntil[number] = stage.now + duration
    }

    private mutating func noteHandover(lasting duration: Duration) {
        handovers.append(stage.now...stage.now + duration + .seconds(2))
    }
}
