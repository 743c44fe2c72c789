package import MusterModel

extension OldEvent: EventPart {
    static let all: [Self] = [
        .sagaRollingBack(.zero, .zero), .sagaResumed(.zero), .moveRollingBack(.zero, .zero),
        .seatsDerived([]),
    ]

    /// The types of these events in the journal.
    package static var kinds: [String] { all.map { "\(Event.old($0).kind)" } }

    /// All kinds of events, with the old ones at the places that they have in the schemas.
    static func inserted(into current: [Event]) -> [Event] {
        current.flatMap { event in [event] + all.filter { $0.follows(event) }.map(Event.old) }
    }

    private func follows(_ event: Event) -> Bool {
        switch (event, self) {
        case (.change(.started), .sagaRollingBack), (.change(.stalled), .sagaResumed),
            (.move(.started), .moveRollingBack), (.seats(.wanted), .seatsDerived):
            true
        default: false
        }
    }

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .sagaRollingBack(var node, var refusal):
            try field.kind("sagaRollingBack", &node, "What the change added is removed again.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .sagaRollingBack(node, refusal))
        case .sagaResumed(var node):
            try field.kind("sagaResumed", &node, "The change continues.")
            field.set(&self, to: .sagaResumed(node))
        case .moveRollingBack(var group, var refusal):
            try field.kind("moveRollingBack", &group, "What the move added is removed again.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .moveRollingBack(group, refusal))
        case .seatsDerived(var seats):
            field.kind("seatsDerived", "Changes of an earlier version continue with seats.")
            try field("seats", &seats, "The seats, each with its current step.")
            field.set(&self, to: .seatsDerived(seats))
        }
    }
}

extension OldSubject {
    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .step(var node, var group):
            try field.kind("step", &node, "A change's step in one group.")
            try field(&group)
            field.set(&self, to: .step(node, group))
        case .move(var group):
            try field.kind("move", &group, "The move of a group's replica.")
            field.set(&self, to: .move(group))
        }
    }
}
