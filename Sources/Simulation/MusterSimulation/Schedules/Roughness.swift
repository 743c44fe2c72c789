internal import MusterFleet
internal import MusterModel
internal import MusterTesting

/// Makes races longer and deadlines shorter in rough schedules. It has its own random numbers, so
/// that ordinary schedules do not change.
package struct Roughness: Sendable {
    /// The longest delay with which a manager reads one partition while it reads others in time.
    package var readLate: Duration = .zero
    /// The longest duration of a manager's append. Later ones wait.
    package var appendSlow: Duration = .zero
    /// The numbers of the agents whose facts are in another partition than their cluster.
    package var elsewhere: Set<Int> = []
    /// The numbers of the nodes that never become voters.
    package var replicas: Set<Int> = []
    /// Whether another cluster uses the same partition of the journal.
    package var hasNeighbour = false
    /// Whether the topics got more partitions after the journal was created.
    package var isGrown = false
    /// Nodes and agents that are absent for a long time, and their faults meanwhile.
    package var absences: [WorldFault] = []
    /// How often a manager writes a checkpoint.
    package var checkpointInterval: Duration = .seconds(2)
    /// When an operator makes a request to a leader.
    package var wishes: [Duration] = []
    /// When the clock of the log jumps.
    package var leaps: [Duration] = []
    /// The factor by which leases and deadlines are shorter.
    package var pace = 1

    init() {}

    init(seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0x5EED_0F05_0A11_D1CE)
        readLate = .milliseconds(dice.one(of: [0, 300, 1500, 4000]))
        appendSlow = .milliseconds(dice.one(of: [0, 0, 300, 1500, 1500]))
        if dice.happens(perMille: 700) {
            elsewhere = Set((0..<5).filter { _ in dice.happens(perMille: 500) })
        }
        // Only one, because other future voters also need a place for learners.
        if dice.happens(perMille: 400) { replicas = [dice.one(of: [3, 4])] }
        hasNeighbour = dice.happens(perMille: 300)
        isGrown = dice.happens(perMille: 200)
        pace = dice.one(of: [1, 3, 3])
        if dice.happens(perMille: 500) { addAbsences(&dice) }
        checkpointInterval = .milliseconds(dice.one(of: [200, 200, 600, 3000]))
        if dice.happens(perMille: 400) {
            let first = dice.time(3000, 12_000)
            wishes = (0..<5).map { first + .milliseconds($0 * 1700) }
        }
        if dice.happens(perMille: 300) {
            leaps = (0..<4).map { _ in dice.time(2000, 24_000) }
        }
    }

    /// Long enough for a removal to become due. The second absence starts during the first one.
    private mutating func addAbsences(_ dice: inout SeededGenerator) {
        pace = 3
        let first = WorldFault(
            kind: dice.one(of: [.nodeCrash, .nodeCrash, .agentCut, .diskLost]),
            victim: 1 + dice.pick(4), after: dice.time(6000, 12_000),
            length: dice.time(8000, 14_000))
        let second = WorldFault(
            kind: dice.one(of: [.agentCut, .logAway, .nodeCrash, .managerCrash]),
            victim: 1 + dice.pick(4), after: first.after + dice.time(500, 6000),
            length: dice.time(1200, 8000))
        absences = dice.happens(perMille: 300) ? [first] : [first, second]
    }

    var end: Duration {
        let ends = absences.map { $0.after + $0.length } + wishes.map { $0 + .seconds(3) }
        return ends.max() ?? .zero
    }
}

extension World {
    private var rough: Roughness { options.rough }

    /// A duration at the speed of this world.
    func paced(_ milliseconds: Int64) -> Duration {
        .milliseconds(milliseconds / Int64(rough.pace))
    }

    /// Whether the manager does not see new records of a partition yet. Each partition has its own
    /// delay.
    mutating func isLate(_ index: Int, _ partition: TopicPartition) -> Bool {
        if isCalm || rough.readLate == .zero { return false }
        if let until = managers[index].lateUntil[partition], until > now {
            wakeManager(index, in: until - now)
            return true
        }
        if dice.happens(perMille: 250) {
            managers[index].lateUntil[partition] =
                now + dice.time(0, Int64(rough.readLate.milliseconds))
        }
        return false
    }

    /// When the append of a manager is written, in the order in which they were sent.
    mutating func appendDelay(_ index: Int) -> Duration {
        var delay = dice.time(1, 6)
        if isCalm || rough.appendSlow == .zero { return delay }
        if dice.happens(perMille: 350) {
            delay = dice.time(6, Int64(rough.appendSlow.milliseconds))
        }
        let at = max(managers[index].landsAt, now + delay)
        managers[index].landsAt = at
        return at - now
    }

    /// The partition of an agent's record. Clients may choose the partition of their facts.
    func partition(of topic: Topic, fromAgent index: Int) -> Int32 {
        guard topic == .events, rough.elsewhere.contains(index) else { return reference.home }
        return anotherPartition
    }

    /// A partition that is not the cluster's; the new one if the topics have grown.
    var anotherPartition: Int32 {
        rough.isGrown ? log.width - 1 : 1 - reference.home
    }
}
