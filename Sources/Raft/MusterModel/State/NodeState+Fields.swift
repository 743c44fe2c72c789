// Access to the fields, which `NodeState.Fields` describes. Those that most inputs need are
// inlinable, so that other modules read them in place.

extension NodeState {
    @inlinable package var identity: NodeIdentity {
        get { fields.shared.value.identity }
        _modify { yield &fields.own.value.identity }
    }

    package var boot: BootID {
        get { fields.shared.value.boot }
        _modify { yield &fields.own.value.boot }
    }

    @inlinable package var role: Role {
        get { fields.shared.value.role }
        _modify { yield &fields.own.value.role }
    }

    package var roleIsSet: Bool {
        get { fields.shared.value.roleIsSet }
        _modify { yield &fields.own.value.roleIsSet }
    }

    @inlinable package var blank: Bool {
        get { fields.shared.value.blank }
        _modify { yield &fields.own.value.blank }
    }

    package var engine: EngineIdentity? {
        get { fields.shared.value.engine }
        _modify { yield &fields.own.value.engine }
    }

    package var address: String {
        get { fields.shared.value.address }
        _modify { yield &fields.own.value.address }
    }

    package var zone: String {
        get { fields.shared.value.zone }
        _modify { yield &fields.own.value.zone }
    }

    package var groupsVersion: UInt64 {
        get { fields.shared.value.groupsVersion }
        _modify { yield &fields.own.value.groupsVersion }
    }

    package var groups: [NodeGroup] {
        get { fields.shared.value.groups }
        _modify { yield &fields.own.value.groups }
    }

    package var problems: [NodeProblem] {
        get { fields.shared.value.problems }
        _modify { yield &fields.own.value.problems }
    }

    @inlinable package var liveness: Liveness {
        get { fields.shared.value.liveness }
        _modify { yield &fields.own.value.liveness }
    }

    @inlinable package var livenessSince: Timestamp {
        get { fields.shared.value.livenessSince }
        _modify { yield &fields.own.value.livenessSince }
    }

    @inlinable package var started: Timestamp {
        get { fields.shared.value.started }
        _modify { yield &fields.own.value.started }
    }

    @inlinable package var seenUp: Timestamp? {
        get { fields.shared.value.seenUp }
        _modify { yield &fields.own.value.seenUp }
    }

    @inlinable package var returned: Timestamp? {
        get { fields.shared.value.returned }
        _modify { yield &fields.own.value.returned }
    }

    @inlinable package var stopAnnounced: Bool {
        get { fields.shared.value.stopAnnounced }
        _modify { yield &fields.own.value.stopAnnounced }
    }

    @inlinable package var leaving: Bool {
        get { fields.shared.value.leaving }
        _modify { yield &fields.own.value.leaving }
    }

    package var plannedStop: PlannedStop? {
        get { fields.shared.value.plannedStop }
        _modify { yield &fields.own.value.plannedStop }
    }

    package var ordinaryHolds: Claims {
        get { fields.shared.value.ordinaryHolds }
        _modify { yield &fields.own.value.ordinaryHolds }
    }

    package var lastPermitEnd: Permit.End? {
        get { fields.shared.value.lastPermitEnd }
        _modify { yield &fields.own.value.lastPermitEnd }
    }

    package var endedHolds: EndedHolds {
        get { fields.shared.value.endedHolds }
        _modify { yield &fields.own.value.endedHolds }
    }

    package var lastCopies: LastCopies? {
        get { fields.shared.value.lastCopies }
        _modify { yield &fields.own.value.lastCopies }
    }

    package var addressCorrection: AddressCorrection? {
        get { fields.shared.value.addressCorrection }
        _modify { yield &fields.own.value.addressCorrection }
    }

    package var wasInDeletedGroup: Bool {
        get { fields.shared.value.wasInDeletedGroup }
        _modify { yield &fields.own.value.wasInDeletedGroup }
    }

    package var overruledIn: [GroupID] {
        get { fields.shared.value.overruledIn }
        _modify { yield &fields.own.value.overruledIn }
    }

    package var overruledUntil: Timestamp? {
        get { fields.shared.value.overruledUntil }
        _modify { yield &fields.own.value.overruledUntil }
    }

    package var permits: Permits? {
        get { fields.shared.value.permits }
        _modify { yield &fields.own.value.permits }
    }

    @inlinable package var flaps: FlapScore {
        get { fields.shared.value.flaps }
        _modify { yield &fields.own.value.flaps }
    }

    package var conflict: Refusal? {
        get { fields.shared.value.conflict }
        _modify { yield &fields.own.value.conflict }
    }

    package var conflictStart: Incarnation? {
        get { fields.shared.value.conflictStart }
        _modify { yield &fields.own.value.conflictStart }
    }

    package var regressed: Refusal? {
        get { fields.shared.value.regressed }
        _modify { yield &fields.own.value.regressed }
    }

    package var strays: [Stray] {
        get { fields.shared.value.strays }
        _modify { yield &fields.own.value.strays }
    }

    package var notes: [NotedMatch] {
        get { fields.shared.value.notes }
        _modify { yield &fields.own.value.notes }
    }

    package var removedFrom: [GroupID] {
        get { fields.shared.value.removedFrom }
        _modify { yield &fields.own.value.removedFrom }
    }

    package var staysByRequest: Bool {
        get { fields.shared.value.staysByRequest }
        _modify { yield &fields.own.value.staysByRequest }
    }

    @inlinable package var isAdmitted: Bool {
        get { fields.shared.value.isAdmitted }
        _modify { yield &fields.own.value.isAdmitted }
    }

    package var drained: Timestamp? {
        get { fields.shared.value.drained }
        _modify { yield &fields.own.value.drained }
    }

    package var sync: SortedMap<GroupID, SyncStatus> {
        get { fields.shared.value.sync }
        _modify { yield &fields.own.value.sync }
    }

    package var removal: PendingRemoval? {
        get { fields.shared.value.removal }
        _modify { yield &fields.own.value.removal }
    }

    package var refused: Refusal? {
        get { fields.shared.value.refused }
        _modify { yield &fields.own.value.refused }
    }

    package var repetition: AttemptSeries? {
        get { fields.shared.value.repetition }
        _modify { yield &fields.own.value.repetition }
    }

    package var failedCopies: PlacementFailures? {
        get { fields.shared.value.failedCopies }
        _modify { yield &fields.own.value.failedCopies }
    }

    package var failedLeads: PlacementFailures? {
        get { fields.shared.value.failedLeads }
        _modify { yield &fields.own.value.failedLeads }
    }

    package var space: DiskSpace? {
        get { fields.shared.value.space }
        _modify { yield &fields.own.value.space }
    }

    package var spaceJump: SpaceJump? {
        get { fields.shared.value.spaceJump }
        _modify { yield &fields.own.value.spaceJump }
    }

    package var vacatedSpace: VacatedSpace? {
        get { fields.shared.value.vacatedSpace }
        _modify { yield &fields.own.value.vacatedSpace }
    }

    package var arrivedBytes: UInt64 {
        get { fields.shared.value.arrivedBytes }
        _modify { yield &fields.own.value.arrivedBytes }
    }

    package var inventory: Inventory? {
        get { fields.shared.value.inventory }
        _modify { yield &fields.own.value.inventory }
    }

    package var settings: [EngineSetting] {
        get { fields.shared.value.settings }
        _modify { yield &fields.own.value.settings }
    }

    package var onsets: NodeOnsets? {
        get { fields.shared.value.onsets }
        _modify { yield &fields.own.value.onsets }
    }

    package var listing: Listing {
        get { fields.shared.value.listing ?? Listing() }
        set { fields.own.value.listing = newValue == Listing() ? nil : newValue }
    }

    @inlinable package var trail: Trail {
        get { fields.shared.value.trail }
        _modify { yield &fields.own.value.trail }
    }
}
