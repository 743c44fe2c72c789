internal import MusterModel
internal import MusterTesting

/// A person or a program that asks for permits all the time, and stops a node whenever it may.
struct StoppingOperator {
    let name: Principal
    /// Nil between two jobs.
    var job: Job?

    /// The work on one node.
    struct Job {
        /// The name of its claim.
        let name: RequestID
        /// The first request for the permit, and its repetitions.
        var requests: [RequestID] = []
        let node: Int
        let asked: Timestamp
        /// How many restarts are still to come.
        var restarts: Int
        var phase = Phase.asking
        /// The end of its permit, by the log's clock.
        var expiry = Timestamp.zero
    }

    enum Phase {
        case asking
        /// It has the permit, and stops the node at its next turn.
        case permitted
        /// It has stopped the node, and starts it at its next turn.
        ///
        /// - isCovered: whether its permit still stood. Otherwise the stop counts as a fault.
        case stopped(machine: Bool, isCovered: Bool)
    }
}

/// What really happened to the nodes, for the judges. Muster's state plays no part.
struct Outages {
    /// When each server last took part in its group.
    var lastWorked: [GroupID: [NodeID: Timestamp]] = [:]
    /// The last entry that each disk had while its server ran.
    var lastEntries: [GroupID: [StoreID: UInt64]] = [:]

    /// When somebody last removed a voter of each group without Muster, or created the group again.
    var lastChangedByHand: [GroupID: Timestamp] = [:]
    /// When each node was last unable to report the copies of its streams.
    var lastUnableToReport: [NodeID: Timestamp] = [:]
    /// The permits whose time is over.
    var expiredPermits: Set<RequestID> = []
}

extension ScheduleOptions {
    /// Adds operators who stop nodes. The faults are rarer and last longer, so that groups can often
    /// spare a node. The schedules also have the engines and the placement of the other kinds.
    mutating func addStops(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0x5709_5709_0000_0085)
        stoppingOperators = 2 + dice.pick(3)
        statesServerStart = dice.happens(perMille: 800)
        founders = max(founders, 3)
        faultInterval = .milliseconds(dice.one(of: [4000, 10_000, 25_000]))
        calmAfter = max(calmAfter, .seconds(dice.one(of: [30, 40])))
        operatorInterval = dice.happens(perMille: 300) ? .seconds(6) : nil
    }
}
