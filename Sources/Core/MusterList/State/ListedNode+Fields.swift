package import MusterValues

// Access to the fields, which `ListedNode.Fields` describes.
extension ListedNode {
    package var name: NodeID {
        get { fields.shared.value.name }
        _modify { yield &fields.own.value.name }
    }

    package var profile: NodeProfile {
        _read { yield fields.shared.value.profile }
        _modify { yield &fields.own.value.profile }
    }

    package var liveness: Liveness {
        get { fields.shared.value.liveness }
        _modify { yield &fields.own.value.liveness }
    }

    package var livenessSince: Timestamp {
        get { fields.shared.value.livenessSince }
        _modify { yield &fields.own.value.livenessSince }
    }

    package var isSaidToBeDown: Bool {
        get { fields.shared.value.isSaidToBeDown }
        _modify { yield &fields.own.value.isSaidToBeDown }
    }

    package var heartbeatKind: HeartbeatKind? {
        get { fields.shared.value.heartbeatKind }
        _modify { yield &fields.own.value.heartbeatKind }
    }

    package var started: Timestamp {
        get { fields.shared.value.started }
        _modify { yield &fields.own.value.started }
    }

    package var startPlace: LogPlace? {
        get { fields.shared.value.startPlace }
        _modify { yield &fields.own.value.startPlace }
    }

    package var statements: Statements {
        get { fields.shared.value.statements }
        _modify { yield &fields.own.value.statements }
    }

    package var formerProcesses: [ProcessMark] {
        get { fields.shared.value.formerProcesses }
        _modify { yield &fields.own.value.formerProcesses }
    }

    package var rival: Rival? {
        get { fields.shared.value.rival }
        _modify { yield &fields.own.value.rival }
    }

    package var displacement: Displacement? {
        get { fields.shared.value.displacement }
        _modify { yield &fields.own.value.displacement }
    }

    package var seenUp: Timestamp? {
        get { fields.shared.value.seenUp }
        _modify { yield &fields.own.value.seenUp }
    }

    package var leavingSince: Timestamp? {
        get { fields.shared.value.leavingSince }
        _modify { yield &fields.own.value.leavingSince }
    }

    package var memberSince: MembershipVersion? {
        get { fields.shared.value.memberSince }
        _modify { yield &fields.own.value.memberSince }
    }

    package var isSynced: Bool {
        get { fields.shared.value.isSynced }
        _modify { yield &fields.own.value.isSynced }
    }

    package var isDataGivenUp: Bool {
        get { fields.shared.value.isDataGivenUp }
        _modify { yield &fields.own.value.isDataGivenUp }
    }

    package var isDataUnconfirmed: Bool {
        get { fields.shared.value.isDataUnconfirmed }
        _modify { yield &fields.own.value.isDataUnconfirmed }
    }

    package var isCopyUnconfirmed: Bool {
        get { fields.shared.value.isCopyUnconfirmed }
        _modify { yield &fields.own.value.isCopyUnconfirmed }
    }

    package var mayHaveNewestData: Bool {
        get { fields.shared.value.mayHaveNewestData }
        _modify { yield &fields.own.value.mayHaveNewestData }
    }

    package var absentSince: Timestamp? {
        get { fields.shared.value.absentSince }
        _modify { yield &fields.own.value.absentSince }
    }

    package var isExcluded: Bool {
        get { fields.shared.value.isExcluded }
        _modify { yield &fields.own.value.isExcluded }
    }

    package var staysByRequest: Bool {
        get { fields.shared.value.staysByRequest }
        _modify { yield &fields.own.value.staysByRequest }
    }

    package var copy: OpenCopy? {
        get { fields.shared.value.copy }
        _modify { yield &fields.own.value.copy }
    }

    package var failure: CopyFailure? {
        get { fields.shared.value.failure }
        _modify { yield &fields.own.value.failure }
    }

    package var requests: [RequestID] {
        get { fields.shared.value.requests }
        _modify { yield &fields.own.value.requests }
    }

    package var refusal: ListRefusal? {
        get { fields.shared.value.refusal }
        _modify { yield &fields.own.value.refusal }
    }

    package var removal: Deadline? {
        get { fields.shared.value.removal }
        _modify { yield &fields.own.value.removal }
    }

    package var departure: Departure? {
        get { fields.shared.value.departure }
        _modify { yield &fields.own.value.departure }
    }

    package var replacement: Replacement? {
        get { fields.shared.value.replacement }
        _modify { yield &fields.own.value.replacement }
    }

    package var drains: Claims {
        get { fields.shared.value.drains }
        _modify { yield &fields.own.value.drains }
    }

    package var holds: Claims {
        get { fields.shared.value.holds }
        _modify { yield &fields.own.value.holds }
    }

    package var endedHolds: EndedHolds {
        get { fields.shared.value.endedHolds }
        _modify { yield &fields.own.value.endedHolds }
    }

    package var trail: Trail {
        get { fields.shared.value.trail }
        _modify { yield &fields.own.value.trail }
    }
}
