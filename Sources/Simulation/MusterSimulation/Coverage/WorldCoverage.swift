internal import MusterModel
internal import MusterWire

/// What a schedule has reached.
package struct WorldCoverage: Sendable {
    /// How often each kind of fault was applied.
    package var faults: [String: Int] = [:]
    /// How often each event was decided.
    package var events: [String: Int] = [:]
    /// By "fault × event", how often the event was decided during the fault.
    package var pairs: [String: Int] = [:]
    /// How often each command was carried out.
    package var commands: [String: Int] = [:]
    /// How often each refusal code occurred.
    package var refusals: [String: Int] = [:]
    /// How often each `EndingCause` was recorded.
    package var endings: [String: Int] = [:]
    /// How often each branch of `decide` was reached: by event and the words that a rule chose (see
    /// `Event.branch`), and by event and refusal code, such as "stepBlocked floor".
    package var branches: [String: Int] = [:]
    /// How often a member received a snapshot because the log began after its last entry.
    package var snapshots = 0
    /// How often an operator has stopped a node after it got a permit.
    package var stops = 0
    /// Why a person was needed at the end, and how often.
    package var persons: [String: Int] = [:]
    /// By "fault × situation", how often the fault was applied in the situation.
    package var met: [String: Int] = [:]
    /// The moves that repaired dead nodes beside bad ones, and the fewest that could have.
    package var repairs = (begun: 0, least: 0)
    package var judges = JudgeTally()
    var active: [WorldFault.Kind] = []

    package init() {}

    mutating func note(_ decided: [Event]) {
        for event in decided {
            let name = "\(event.kind)"
            events[name, default: 0] += 1
            branches[event.branch, default: 0] += 1
            if let code = event.refusal?.code.rawValue {
                refusals[code, default: 0] += 1
                branches["\(name) \(code)", default: 0] += 1
            }
            if let cause = event.refusal?.endingCause { endings["\(cause)", default: 0] += 1 }
            for fault in Set(active) { pairs["\(fault.rawValue) × \(name)", default: 0] += 1 }
        }
    }

    mutating func meet(_ fault: WorldFault.Kind, _ situations: [WorldSituation]) {
        for situation in situations {
            met["\(fault.rawValue) × \(situation.rawValue)", default: 0] += 1
        }
    }

    /// How often that kind of fault was applied in that situation.
    package func count(_ fault: WorldFault.Kind, _ situation: WorldSituation) -> Int {
        met["\(fault.rawValue) × \(situation.rawValue)"] ?? 0
    }

    /// Adds the results of another schedule.
    package mutating func add(_ other: WorldCoverage) {
        let counts: [WritableKeyPath<Self, [String: Int]>] = [
            \.faults, \.events, \.pairs, \.commands, \.refusals, \.branches, \.persons, \.met,
            \.endings,
        ]
        for count in counts {
            self[keyPath: count].merge(other[keyPath: count], uniquingKeysWith: +)
        }
        snapshots += other.snapshots
        stops += other.stops
        judges.add(other.judges)
        repairs = (repairs.begun + other.repairs.begun, repairs.least + other.repairs.least)
    }
}
