package import MusterModel

/// The events about one subject. Each type defines its own.
protocol EventPart {
    /// All cases with zero values.
    static var all: [Self] { get }

    /// Visits the fields of the case.
    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure)
}

extension Event: WireUnion {
    package static let tag: StaticString? = "type"
    package static let cases = JSONWords<Self>(cases: OldEvent.inserted(into: current))

    private static let current: [Event] =
        ClusterEvent.all.map { .cluster($0) } + RequestEvent.all.map { .request($0) }
        + NodeEvent.all.map { .node($0) } + GroupEvent.all.map { .group($0) }
        + RemovalEvent.all.map { .removal($0) } + ChangeEvent.all.map { .change($0) }
        + StepEvent.all.map { .step($0) } + CommandEvent.all.map { .command($0) }
        + ProposalEvent.all.map { .proposal($0) } + MoveEvent.all.map { .move($0) }
        + SeatEvent.all.map { .seats($0) } + DescribedListEvent.all.map(Event.list)

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .cluster(var event): try field.part(&self, &event) { .cluster($0) }
        case .node(var event): try field.part(&self, &event) { .node($0) }
        case .group(var event): try field.part(&self, &event) { .group($0) }
        case .request(var event): try field.part(&self, &event) { .request($0) }
        case .proposal(var event): try field.part(&self, &event) { .proposal($0) }
        case .removal(var event): try field.part(&self, &event) { .removal($0) }
        case .change(var event): try field.part(&self, &event) { .change($0) }
        case .seats(var event): try field.part(&self, &event) { .seats($0) }
        case .step(var event): try field.part(&self, &event) { .step($0) }
        case .command(var event): try field.part(&self, &event) { .command($0) }
        case .move(var event): try field.part(&self, &event) { .move($0) }
        case .list(var event): try field.part(&self, &event) { .list($0) }
        case .old(var event): try field.part(&self, &event) { .old($0) }
        }
    }
}

extension FieldVisitor {
    /// Visits the fields of an event about one subject.
    @inline(__always)
    fileprivate mutating func part<Part: EventPart>(
        _ event: inout Event, _ part: inout Part, _ whole: (Part) -> Event
    ) throws(Failure) {
        try part.visitCase(&self)
        set(&event, to: whole(part))
    }
}
