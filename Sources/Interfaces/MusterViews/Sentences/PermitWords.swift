package import MusterModel
internal import MusterState

/// The sentences about the permits of one node.
package struct PermitWords {
    private let node: NodeID

    package init(of node: NodeID) { self.node = node }

    /// What the owner of a new permit has to know.
    ///
    /// - Parameter grant: nil for the old form of a permit.
    func sentence(_ grant: PermitGrant?) -> String {
        guard let grant else { return "\(node.text) may stop; its hold ends when it is back" }
        let permit = grant.permit
        var parts = [
            "\(node.text) may stop: \(permit.claim.owner) has the permit \(permit.id.text), "
                + "which ends \(ending(of: permit)), or at \(Messages.moment(permit.claim.until))"
        ]
        if grant.unchecked == PermitGrant.recordedAgain {
            return (parts + [PermitGrant.recordedAgain]).joined(separator: "; ")
        }
        if !grant.harms.isEmpty { parts.append(grant.harms.sentence) }
        parts.append(
            grant.unchecked.map { "Muster's proof has decided alone, because \($0)" }
                ?? "the engine's own check agrees")
        return parts.joined(separator: "; ")
    }

    /// What a dry run can say about a permit.
    func forecast(_ grant: PermitGrant) -> String {
        "Muster's proof would let \(node.text) stop"
            + (grant.harms.isEmpty ? "" : "; " + grant.harms.sentence)
            + "; a real request also waits for new reports, and asks the engine's own check"
    }

    func sentence(_ permit: Permit, _ why: Permit.Amendment) -> String {
        let name = "the permit \(permit.id.text)"
        let settling = Messages.length(permit.finish?.settling ?? .zero)
        return switch why {
        case .finished:
            "\(permit.claim.owner) has finished the work on \(node.text); \(name) ends "
                + ending(of: permit)
        case .extended:
            "\(name) of \(node.text) lasts until \(Messages.moment(permit.claim.until))"
        case .steady: "\(node.text) is healthy; \(name) ends if it stays so for \(settling)"
        case .unsteady:
            "\(node.text) is away or about to shut down; the \(settling) of \(name) begin again"
        }
    }

    func sentence(ofEnded permit: RequestID, _ why: Event.ReleaseReason) -> String {
        "the permit \(permit.text) of \(node.text) has ended: \(Messages.words(why))"
    }

    /// Whose a standing permit is, and what it waits for.
    package func standing(_ permit: Permit) -> String {
        "the permit \(permit.id.text) of \(permit.claim.label)"
            + " ends \(ending(of: permit)), or at \(Messages.moment(permit.claim.until))"
    }

    /// The command with which the owner says that the work is done.
    func finish(_ permit: Permit, of cluster: ClusterID?) -> CommandText {
        guard let name = permit.claim.name else { return command("finish", permit, of: cluster) }
        return CommandText("finish", node.text, options: ["--name", name.text], of: cluster)
    }

    /// The command with which anybody ends the permit.
    package func release(_ permit: Permit, of cluster: ClusterID? = nil) -> CommandText {
        command("release", permit, of: cluster)
    }

    private func command(_ name: String, _ permit: Permit, of cluster: ClusterID? = nil)
        -> CommandText
    {
        CommandText(
            name, arguments: [node.text], options: ["--permit", permit.id.text], of: cluster)
    }

    private func ending(of permit: Permit) -> String {
        if let finish = permit.finish {
            let boot = finish.needsBoot ? "its machine has booted again and " : ""
            let health =
                finish.settling == .zero
                ? "is healthy" : "has been healthy for \(Messages.length(finish.settling))"
            return "when \(boot)the node \(health)"
        }
        return "after its owner has finished"
    }
}

extension Messages {
    /// The voters that a refusal for lack of a majority has not counted, because they are held.
    static func heldVoters(behind refusal: Refusal, _ state: ClusterState) -> [NodeID] {
        guard [.quorumAfter, .quorumNow, .protectedQuorum].contains(refusal.code) else { return [] }
        return state.nodes.filter { node, known in
            known.hold != nil && refusal.group.map { state.isVoter(node, in: $0) } != false
        }.map(\.key)
    }

    /// The holds and permits that keep other voters of the group from counting; nil if there are none.
    static func holds(behind refusal: Refusal, _ state: ClusterState) -> String? {
        let permits = heldVoters(behind: refusal, state).flatMap { node -> [String] in
            guard let known = state.nodes[node] else { return [] }
            let causes =
                known.ordinaryHolds.all.map {
                    "the hold of \($0.label) lasts until \(moment($0.until))"
                }
                + (known.permits?.all ?? []).map(PermitWords(of: node).standing)
            return causes.map { "\(node.text) counts as away: \($0)" }
        }
        return permits.isEmpty ? nil : permits.prefix(5).joined(separator: "; ")
    }
}
