package import MusterValues

// Access to the fields, which `ListDecision.Fields` describes.
extension ListDecision {
    package var at: Timestamp {
        get { fields.shared.value.at }
        _modify { yield &fields.own.value.at }
    }

    package var cause: DecisionCause<ListCheck> {
        get { fields.shared.value.cause }
        _modify { yield &fields.own.value.cause }
    }

    package var considered: [Position] {
        get { fields.shared.value.considered }
        _modify { yield &fields.own.value.considered }
    }

    package var evidence: ListEvidence {
        get { fields.shared.value.evidence }
        _modify { yield &fields.own.value.evidence }
    }

    package var digest: UInt64? {
        get { fields.shared.value.digest }
        _modify { yield &fields.own.value.digest }
    }

    package var statement: Statement? {
        get { fields.shared.value.statement }
        _modify { yield &fields.own.value.statement }
    }

    package var principal: Principal? {
        get { fields.shared.value.principal }
        _modify { yield &fields.own.value.principal }
    }

    package var correlation: String {
        get { fields.shared.value.correlation }
        _modify { yield &fields.own.value.correlation }
    }

    package var manager: ManagerIdentity {
        get { fields.shared.value.manager }
        _modify { yield &fields.own.value.manager }
    }

    package var events: [ListEvent] {
        get { fields.shared.value.events }
        _modify { yield &fields.own.value.events }
    }
}
