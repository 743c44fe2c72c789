package import MusterCommandLine
package import MusterModel
internal import MusterRuntime
package import MusterState
package import MusterWire

/// Texts for the values of `MusterCore`. The names in them are not escaped, so a text must be
/// escaped before it is printed.
package enum Messages {
    /// A refusal without its code, which belongs beside the sentence.
    package static func sentence(_ refusal: Refusal) -> String {
        refusal.sentence
    }

    /// A proof on one line: the healthy voters before and after the change, and the leader whose
    /// view was used.
    package static func line(_ proof: Proof) -> String {
        let now = "\(proof.healthy.count) of \(proof.voters.count)"
        let after = "\(proof.healthyAfter) of \(proof.votersAfter)"
        let names = proof.healthy.map(\.text).joined(separator: " ")
        let allowed = "allowed" + (proof.warning.map { "; " + $0 } ?? "")
        let verdict =
            proof.refusal.map { "refused (\($0.code.rawValue)): " + sentence($0) } ?? allowed
        return "\(proof.group.text): \(proof.change.rawValue) \(proof.node.text), now \(now) "
            + "healthy (\(proof.needed) needed)" + (names.isEmpty ? "" : ": \(names)")
            + ", after \(after) (\(proof.neededAfter) needed), at least \(proof.floor) must remain; "
            + verdict
            + (view(of: proof).map { "; based on the view of " + $0 } ?? "")
    }

    /// The view behind a proof: `n1 in term 3, members as of entry 7, 186 ms old`; nil without a
    /// view.
    package static func view(of proof: Proof) -> String? {
        guard let leader = proof.leader, let version = proof.version, let age = proof.age else {
            return nil
        }
        return "\(leader.text) in term \(proof.term), members as of entry \(version.index), "
            + "\(length(max(.zero, age))) old"
    }

    /// The version of a member list: `as of entry 7 of term 3`.
    package static func words(_ version: ConfigurationVersion) -> String {
        "as of entry \(version.index) of term \(version.term)"
    }

    /// How many failures a group tolerates.
    package static func tolerance(healthy: Int, needed: Int) -> String {
        switch healthy - needed {
        case ..<0: "the group has no majority"
        case 0: "no voter may fail"
        case 1: "1 voter may fail"
        case let spare: "\(spare) voters may fail"
        }
    }

    /// A duration: `2 m 5 s`.
    package static func length(_ duration: Duration) -> String {
        DurationText.text(milliseconds: duration.milliseconds)
    }

    package static let refusalCodes = SentenceCodes(Refusal.Code.allCases.map(\.rawValue))

    /// A text for programs as people see it: see `SentenceCodes`.
    package static func withCodeBeside(_ text: String) -> String {
        refusalCodes.movedToEnd(of: text)
    }

    /// A time in UTC.
    package static func moment(_ moment: Timestamp) -> String {
        RFC3339.text(milliseconds: moment.milliseconds)
    }

    /// A kind of change after "the".
    package static func noun(_ kind: Change.Kind) -> String {
        switch kind {
        case .join: "join"
        case .remove: "removal"
        case .leave: "departure"
        case .promote: "promotion"
        case .demote: "demotion"
        case .transfer: "transfer"
        case .replace: "replacement"
        }
    }

    /// A change with its node: `the removal of n3`.
    static func name(_ kind: Change.Kind, of node: NodeID) -> String {
        kind == .transfer
            ? "the transfer of the leadership to \(node)" : "the \(noun(kind)) of \(node)"
    }

    /// A change with all its nodes: `the replacement of n3 by n4`.
    static func name(_ change: Change) -> String {
        if change.newcomer?.node == change.node {
            return "the replacement of the disk of \(change.node)"
        }
        return name(change.kind, of: change.node) + (change.newcomer.map { " by \($0.node)" } ?? "")
    }

    /// Why a change was started, after "because".
    static func reason(_ change: Change, askedBy author: RequestAuthor? = nil) -> String {
        switch change.reason {
        case .request: "\(author?.name ?? change.principal?.text ?? "a person") asked for it"
        case .policy where change.kind == .join: "the policy lets it join"
        case .policy where change.newcomer?.node == change.node: "its data was lost"
        case .policy where change.kind == .remove:
            "its data is that of a removed member"
        case .policy: "a rule of Muster decided it"
        case .silence: "\(change.node) stayed silent"
        case .leave: "\(change.node) asked to be removed"
        case .replaced: "\(change.node) was replaced"
        }
    }

    /// `g1`, `g1 and g2`, or `g1, g2, g3 and 7 more groups`.
    static func names(_ groups: [GroupID]) -> String {
        var words = groups.map(\.text)
        if words.count > 4 { words = words.prefix(3) + [counted(words.count - 3, "more group")] }
        guard let last = words.popLast() else { return "no group" }
        return words.isEmpty ? last : words.joined(separator: ", ") + " and " + last
    }

    /// Returns the reason with which an agent reports a failed command.
    package static func words(_ failure: CommandFailure) -> String {
        let why =
            switch failure.code {
            case .notLeader:
                "the node does not lead"
                    + (failure.leaderHint.map { ", the leader may be \($0.text)" } ?? "")
            case .preconditionFailed: "a precondition of the command is not met"
            case .expired: "the time limit of the command has passed"
            case .rejected: "the engine rejected the command"
            case .unsupported: "the engine does not support the command"
            case .failed: "the attempt had no effect"
            }
        return why + (failure.retryable ? "" : "; the command is not repeated")
    }

    /// How far a copy is.
    package static func sync(_ status: SyncStatus) -> String {
        switch status {
        case .notStarted: "not started"
        case .syncing(let source, _): "syncing from \(source.text)"
        case .synced(let index): "synced to \(index)"
        case .failed(let reason, let attempts): "failed (\(attempts)): \(reason)"
        }
    }

    /// A node's groups: `g1* g2 g3(learner)`. A star marks those that it leads.
    package static func standing(_ record: MemberRecord) -> [String] {
        record.groups.map { entry in
            var text = entry.group.text
            if entry.leader { text += "*" }
            switch (entry.role, entry.sync) {
            case (.learner, _): text += "(learner)"
            case (.voter, _): break
            case (nil, .syncing): text += "(syncing)"
            case (nil, .failed): text += "(failed)"
            case (nil, .synced): text += "(synced)"
            case (nil, _): text += "(-)"
            }
            return text
        }
    }

    /// Returns the effect of one more failure, as the end of the sentence "one more failure …".
    package static func oneMoreFailure(_ health: GroupHealth) -> String {
        let (healthy, voters) = (health.healthy.count, health.voters.count)
        if voters == 0 { return "no voter is known" }
        switch health.toleratedFailures {
        case ..<0:
            return "changes nothing, because the group has no majority: \(healthy) of "
                + "\(counted(voters, "voter")) \(healthy == 1 ? "is" : "are") healthy, and "
                + "\(health.majoritySize) \(health.majoritySize == 1 ? "is" : "are") needed"
        case 0 where voters == 1: return "stops the group, because it has only one voter"
        case 0:
            return "stops the group: it needs each of "
                + health.healthy.map(\.text).joined(separator: " ")
        case 1:
            return "is tolerated: \(healthy - 1) of \(voters) voters remain, and then no other may "
                + "fail"
        default:
            return "is tolerated: \(healthy - 1) of \(voters) voters remain, and then "
                + "\(health.toleratedFailures - 1) may fail"
        }
    }

    /// A command with its node.
    package static func action(_ command: MusterModel.Command) -> String {
        var text = command.action.name + " " + command.node.text
        switch command.action {
        case .syncGroup(let source, let scope): text += " from \(source.text) (\(scope.rawValue))"
        case .addMember(let role): text += " as \(role.rawValue)"
        case .transferLeadership(let target):
            text = command.action.name
            if target != command.node { text += " from \(command.node.text)" }
            text += " to \(target.text)"
        default: break
        }
        if let group = command.group { text += " in \(group.text)" }
        return text + ", by \(command.executor.node.text)"
    }

    /// The rule behind a command.
    package static func rule(_ command: MusterModel.Command, _ values: Values) -> String {
        switch command.action {
        case .addMember(as: .voter):
            "the engine has no learners, so a new member is a voter at once; its server runs with "
                + "the data before"
        case .addMember:
            "a new member is a learner first; learners do not count for majorities"
                + values.of(\.learnersMax)
        case .promoteMember:
            "a learner is promoted if it has caught up, and if a majority of the larger group is "
                + "healthy without it" + values.of(\.stabilization)
        case .removeMember:
            "a voter is removed only if a majority of the other voters is healthy and enough "
                + "voters remain" + values.of(\.votersMin)
        case .syncGroup:
            "a node gets the data before it becomes a member; the number of copies is limited"
                + values.of(\.concurrentSyncsMax)
        case .transferLeadership:
            "only a healthy voter takes over the leadership"
        case .stopMember:
            "the server of a removed member is stopped, because it would try to become leader"
        case .startMember: "a server is started only on the disk that the command names"
        case .prepareNode: "data is deleted only on a disk that is not a member of any group"
        case .demoteMember:
            "a voter is demoted only if a majority of the other voters is healthy and enough "
                + "voters remain"
        case .observeGroup: "an observation changes nothing"
        case .updateAddress:
            "the address of a server that has moved is corrected; an entry that somebody has changed "
                + "is overwritten only on request"
        }
    }
}
