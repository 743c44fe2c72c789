internal import MusterCore
package import MusterModel
internal import MusterVerdicts
internal import MusterWire

/// Events in the notation of the test scripts: one line with names and the relevant numbers. By
/// default these are the names of the event's node and group.
package enum EventNotation {
    /// An event on one line.
    package static func line(_ event: Event) -> String {
        let words = words(event)
        return words.isEmpty ? "\(event.kind)" : "\(event.kind) \(words)"
    }

    private static func words(_ event: Event) -> String {
        let own: String? =
            switch event {
            case .cluster(let event): words(event)
            case .node(let event): words(event)
            case .group(let event): words(event)
            case .request(let event): words(event)
            case .proposal(let event): words(event)
            case .removal(let event): words(event)
            case .change(let event): words(event)
            case .seats(let event): words(event)
            case .step(let event): words(event)
            case .command(let event): words(event)
            case .move(let event): words(event)
            case .list, .old: nil
            }
        return own ?? place(event.subject.node, event.subject.group)
    }

    private static func words(_ event: ClusterEvent) -> String? {
        switch event {
        case .identified(let engine): engine.cluster
        case .timeGap(let from, let to, let why): "\(seconds(to - from)) \(why.rawValue)"
        case .frozen(let silent): names(silent)
        case .blinded(let why): "\(why.kind.rawValue) \(why.count) of \(why.of)"
        case .paused(let claim): "for \(length(claim))"
        case .resumed(let why), .pauseEnded(_, let why): why.rawValue
        default: nil
        }
    }

    private static func words(_ event: NodeEvent) -> String? {
        switch event {
        case .refused(let node, _, let refusal), .identityConflict(let node, let refusal),
            .joinRefused(let node, _, let refusal):
            "\(node) \(text(refusal))"
        case .started(let up, let replaced):
            "\(up.identity.node) start=\(up.identity.start)"
                + (replaced == nil ? "" : " on another store")
        case .strayObserved(let node, let stray):
            "\(node) \(stray.group) term=\(stray.term) \(text(stray.configuration.members))"
        case .groupsChanged(let node, let version, _): "\(node) \(version)"
        case .groupsAdded(let identity, _, let added):
            "\(identity.node) \(added.groups.count)"
        case .problemsChanged(let node, let problems):
            "\(node) "
                + (problems.isEmpty ? "-" : problems.map(\.code.rawValue).joined(separator: " "))
        case .suspected(let node, _, let by): "\(node)" + (by.map { " by \($0)" } ?? "")
        case .seenUp(let node, let by): "\(node) by \(by)"
        case .copiesMissed(let node, let disks): "\(node) \(disks.flatMap(\.groups).named)"
        case .copiesGivenUp(let node, let waiver): "\(node) \(waiver.disks.flatMap(\.groups).named)"
        case .acceptedRisksEnded(let node): "\(node)"
        case .settingsChanged(let node, _): "\(node)"
        case .inventoryChanged(let node, let inventory): "\(node) \(inventory.protected.named)"
        case .spaceObserved(let node, let space):
            "\(node) " + (space.map { "\($0.free >> 30) of \($0.total >> 30)" } ?? "-")
        case .held(let node, let claim): "\(node) for \(length(claim))"
        case .stopAllowed(let node, _, _), .wentAway(let node), .serverSeen(let node, _): "\(node)"
        case .permitChanged(let node, let permit, let why): "\(node) \(permit.id) \(why.rawValue)"
        case .holdEnded(let node, _, let why): "\(node) \(why.rawValue)"
        case .released(let node, let why, let permit):
            "\(node) \(why.rawValue)" + (permit.map { " \($0)" } ?? "")
        case .removed(let node, _, let reason): "\(node) \(reason.rawValue)"
        case .matchNoted(let node, _, let matches):
            "\(node) " + matches.map { "\($0.group):\($0.index)" }.joined(separator: " ")
        case .syncChanged(let node, let group, let status):
            "\(node) \(group) \(text(status))"
        default: nil
        }
    }

    private static func words(_ event: GroupEvent) -> String? {
        switch event {
        case .leaderObserved(let group, let leader, let term):
            "\(group) \(leader) term=\(term)"
        case .configurationObserved(let group, let version, let members, let pending):
            "\(group) \(version) \(text(members))" + (pending ? " pending" : "")
        case .configurationDisputed(let group, let version, let members):
            "\(group) \(version) \(text(members))"
        case .driftDetected(let group, let appeared, let vanished, let changed):
            "\(group) appeared=\(names(appeared)) vanished=\(names(vanished)) "
                + "changed=\(names(changed))"
        case .incarnationObserved(let group, let incarnation): "\(group) \(incarnation)"
        case .sizeObserved(let group, let bytes): "\(group) \(bytes >> 30)"
        case .desiredChanged(let group, let count): "\(group) \(count)"
        case .replicasAsked(let group, let count, _): "\(group) \(count.map { "\($0)" } ?? "-")"
        default: nil
        }
    }

    private static func words(_ event: RequestEvent) -> String? {
        switch event {
        case .accepted(let id, let node): "\(id)" + (node.map { " joins \($0)" } ?? "")
        case .rejected(let id, let refusal, let proofs):
            "\(id) \(text(refusal))" + text(proofs)
        case .waits(let waiting): "\(waiting.request.id) \(text(waiting.refusal))"
        case .waitEnded(let id, _): "\(id)"
        case .completed(let id, let refusal):
            "\(id)" + (refusal.map { " " + text($0) } ?? "")
        }
    }

    private static func words(_ event: ProposalEvent) -> String? {
        switch event {
        case .withheld(let rule, let node, _, let refusal, let proofs):
            "\(rule.rawValue) \(node) \(text(refusal))" + text(proofs)
        case .proposed(let rule, let node, _, let proofs):
            "\(rule.rawValue) \(node)" + text(proofs)
        case .ended(let rule, let node, let why):
            "\(rule.rawValue) \(node) " + (why.map { text($0) } ?? "approved")
        }
    }

    private static func words(_ event: RemovalEvent) -> String? {
        switch event {
        case .rescheduled(let node, _, let why): "\(node) \(why.rawValue)"
        case .cancelled(let node, let why): "\(node) \(why.rawValue)"
        case .blocked(let node, let refusal, let proofs):
            "\(node) \(text(refusal))" + text(proofs)
        default: nil
        }
    }

    private static func words(_ event: ChangeEvent) -> String? {
        switch event {
        case .stalled(let node, let refusal, _): "\(node) \(text(refusal))"
        case .started(let change, let proofs):
            "\(change.kind.rawValue) \(change.node) \(change.reason.rawValue)" + text(proofs)
        case .superseded(let node, let by): "\(node) by \(by.rawValue)"
        case .ended(let node, let refusal):
            "\(node)" + (refusal.map { " " + text($0) } ?? "")
        }
    }

    private static func words(_ event: StepEvent) -> String? {
        switch event {
        case .started(let node, let group, let name):
            "\(place(node, group)) \(name.rawValue)"
        case .blocked(let node, let group, let refusal, _):
            "\(place(node, group)) \(text(refusal))"
        case .done(let node, let group, let name, let next):
            "\(place(node, group)) \(name.rawValue)" + (next.map { ", then \($0.rawValue)" } ?? "")
        case .failed(let node, let group, let name, let refusal):
            "\(place(node, group)) \(name.rawValue) \(text(refusal))"
        }
    }

    private static func words(_ event: CommandEvent) -> String? {
        switch event {
        case .issued(let command, let proofs):
            "\(command.action.name) \(place(command.node, command.group)) "
                + "to \(command.executor.node)" + (command.group == nil ? "" : text(proofs))
                + (command.attempt > 1 ? " attempt \(command.attempt)" : "")
        case .failed(_, let node, let group, let failure, _):
            "\(place(node, group)) \(failure.code.rawValue)"
        case .doubtResolved(_, let node, let group, let effect):
            "\(place(node, group)) \(effect ? "effect" : "no effect")"
        default: nil
        }
    }

    private static func words(_ event: MoveEvent) -> String? {
        switch event {
        case .started(let group, let move, let proofs):
            "\(group) \(move.why.rawValue) "
                + (move.copies || move.oldNode != nil
                    ? "\(move.oldNode?.text ?? "-")>\(move.newNode?.text ?? "-")"
                    : "\(move.change.node)") + text(proofs)
        case .ended(let group, let refusal):
            "\(group)" + (refusal.map { " " + text($0) } ?? "")
        }
    }

    /// A time in whole seconds.
    package static func seconds(_ duration: Duration) -> String {
        "\(duration.milliseconds / 1000)s"
    }

    private static func length(_ claim: Claim) -> String {
        seconds(claim.until - claim.since)
    }

    private static func names(_ nodes: [NodeID]) -> String {
        nodes.isEmpty ? "-" : nodes.map(\.text).joined(separator: ",")
    }

    private static func place(_ node: NodeID?, _ group: GroupID?) -> String {
        [node?.text, group?.text].compactMap { $0 }.joined(separator: "/")
    }

    private static func text(_ refusal: Refusal) -> String {
        "(\(refusal.code.rawValue)" + (refusal.group.map { " \($0)" } ?? "")
            + (refusal.nodes.isEmpty ? "" : " \(names(refusal.nodes))") + ")"
    }

    private static func text(_ members: [Member]) -> String {
        members.map { $0.node.text + ($0.role == .voter ? "" : "?") }.joined(separator: ",")
    }

    private static func text(_ status: SyncStatus) -> String {
        if case .syncing(let source, _) = status { return "syncing from \(source)" }
        return "\(status.kind)"
    }

    private static func words(_ event: SeatEvent) -> String? {
        event.seats.map {
            "\(place($0.node, $0.group)) \($0.want.rawValue):\($0.step.name.rawValue)"
        }
        .joined(separator: ", ")
    }

    private static func warning(_ proof: Proof) -> String {
        if proof.warning == nil { return "" }
        if proof.change == .sync { return " (none to spare)" }
        let policies = proof.overridden.map(\.rawValue).joined(separator: ",")
        return policies.isEmpty ? "" : " (warned: \(policies))"
    }

    private static func text(_ proofs: [Proof]) -> String {
        proofs.map { proof in
            " [\(proof.group) \(proof.healthy.count)/\(proof.voters.count) needs \(proof.needed), "
                + "after \(proof.healthyAfter)/\(proof.votersAfter) needs \(proof.neededAfter)"
                + (proof.floor > 0 ? ", floor \(proof.floor)" : "") + "]"
                + warning(proof)
        }
        .joined()
    }
}
