package import MusterModel

// The enumerations of MusterModel.

extension MemberRole: WireWord {
    package static let words = JSONWords<Self>()
    package static let shape = SchemaShape("memberRole", "The role of a member in a configuration.")
}

extension Command.AddedRole: WireWord {
    package static let words = JSONWords<Self>()
    package static let shape = SchemaShape(
        "addedRole",
        "The role of a new member. A nonVoter is a learner that does not promote itself, for engines whose learners do."
    )
}

extension Request.Override: WireWord {
    package static let words = JSONWords<Self>()
    package static let shape = SchemaShape(
        "override", "A policy that a request overrides. Safety rules cannot be overridden.")
}

extension Rule: WireWord {
    package static let words = JSONWords<Self>()
    package static let shape = SchemaShape("rule", "A kind of automatic change with its own mode.")
}
extension Capabilities.Seed: WireWord { package static let words = JSONWords<Self>() }
extension Capabilities.VersionSource: WireWord { package static let words = JSONWords<Self>() }
extension Command.CopyScope: WireWord { package static let words = JSONWords<Self>() }
extension CommandFailure.Code: WireWord { package static let words = JSONWords<Self>() }
extension RemovalEvent.CancelReason: WireWord { package static let words = JSONWords<Self>() }
extension ClusterEvent.GapReason: WireWord { package static let words = JSONWords<Self>() }
extension RemovalEvent.RescheduleReason: WireWord { package static let words = JSONWords<Self>() }
extension ProtectedGroups.Storage: WireWord { package static let words = JSONWords<Self>() }
extension Permit.Ending: WireWord { package static let words = JSONWords<Self>() }
extension Permit.Amendment: WireWord { package static let words = JSONWords<Self>() }
extension Harm.Effect: WireWord { package static let words = JSONWords<Self>() }
extension EngineCheck.Result: WireWord { package static let words = JSONWords<Self>() }
extension StopAnswer.Server: WireWord { package static let words = JSONWords<Self>() }
extension Move.Why: WireWord { package static let words = JSONWords<Self>() }
extension NodeState.Liveness: WireWord { package static let words = JSONWords<Self>() }
extension Policy.JoinPolicy: WireWord { package static let words = JSONWords<Self>() }
extension Policy.Mode: WireWord { package static let words = JSONWords<Self>() }
extension Proof.Change: WireWord { package static let words = JSONWords<Self>() }
extension Refusal.Code: WireWord { package static let words = JSONWords<Self>() }
extension Change.Kind: WireWord { package static let words = JSONWords<Self>() }
extension Change.Reason: WireWord { package static let words = JSONWords<Self>() }
extension ServerState: WireWord { package static let words = JSONWords<Self>() }
extension Step.Name: WireWord { package static let words = JSONWords<Self>() }
extension Tombstone.Reason: WireWord { package static let words = JSONWords<Self>() }
extension MissingEvidence.Value: WireWord { package static let words = JSONWords<Self>() }

extension KindChoice: WireWord { package static let words = JSONWords<Self>() }
