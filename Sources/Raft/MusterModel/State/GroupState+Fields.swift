// Access to the fields, which `GroupState.Fields` describes. Those that most inputs need are
// inlinable, so that other modules read them in place.

extension GroupState {
    package var incarnation: GroupIncarnation? {
        get { fields.shared.value.incarnation }
        _modify { yield &fields.own.value.incarnation }
    }

    @inlinable package var leader: NodeID? {
        get { fields.shared.value.leader }
        _modify { yield &fields.own.value.leader }
    }

    @inlinable package var term: Term {
        get { fields.shared.value.term }
        _modify { yield &fields.own.value.term }
    }

    @inlinable package var configuration: Configuration? {
        get { fields.shared.value.configuration }
        _modify { yield &fields.own.value.configuration }
    }

    @inlinable package var disputed: ConfigurationVersion? {
        get { fields.shared.value.disputed }
        _modify { yield &fields.own.value.disputed }
    }

    package var voterCountSince: Timestamp? {
        get { fields.shared.value.voterCountSince }
        _modify { yield &fields.own.value.voterCountSince }
    }

    package var tooFewVotersSince: Timestamp? {
        get { fields.shared.value.tooFewVotersSince }
        _modify { yield &fields.own.value.tooFewVotersSince }
    }

    package var newestMemberSince: Timestamp? {
        get { fields.shared.value.newestMemberSince }
        _modify { yield &fields.own.value.newestMemberSince }
    }

    package var elections: ElectionSeries? {
        get { fields.shared.value.elections }
        _modify { yield &fields.own.value.elections }
    }

    package var disputedSince: Timestamp? {
        get { fields.shared.value.disputedSince }
        _modify { yield &fields.own.value.disputedSince }
    }

    package var closedAt: ConfigurationVersion? {
        get { fields.shared.value.closedAt }
        _modify { yield &fields.own.value.closedAt }
    }

    @inlinable package var desired: UInt32 {
        get { fields.shared.value.desired }
        _modify { yield &fields.own.value.desired }
    }

    @inlinable package var ownReplicas: UInt32? {
        get { fields.shared.value.ownReplicas }
        _modify { yield &fields.own.value.ownReplicas }
    }

    package var isAtMost: Bool {
        get { fields.shared.value.isAtMost }
        _modify { yield &fields.own.value.isAtMost }
    }

    package var move: Move? {
        get { fields.shared.value.move }
        _modify { yield &fields.own.value.move }
    }

    package var setback: FailedMove? {
        get { fields.shared.value.setback }
        _modify { yield &fields.own.value.setback }
    }

    package var repetition: AttemptSeries? {
        get { fields.shared.value.repetition }
        _modify { yield &fields.own.value.repetition }
    }

    package var givenLeadership: GivenLeadership? {
        get { fields.shared.value.givenLeadership }
        _modify { yield &fields.own.value.givenLeadership }
    }

    package var bytes: UInt64 {
        get { fields.shared.value.bytes }
        _modify { yield &fields.own.value.bytes }
    }

    @inlinable package var trail: Trail {
        get { fields.shared.value.trail }
        _modify { yield &fields.own.value.trail }
    }
}
