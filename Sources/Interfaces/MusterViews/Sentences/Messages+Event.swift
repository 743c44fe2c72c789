internal import MusterCore
package import MusterModel
internal import MusterState
internal import MusterWire

extension Messages {
    /// The event as a sentence, without regard to the policy.
    package static func sentence(_ event: Event) -> String { sentence(event, nil) }

    /// The same for an event of this decision, which may show the kind of its cluster.
    static func sentence(_ event: Event, of decision: Decision) -> String {
        guard case .proposal(let proposal) = event else { return sentence(event) }
        return sentence(proposal, inList: decision.isOfList)
    }

    /// - Parameter policy: the policy at that time; nil if it is not known.
    package static func sentence(_ event: Event, _ policy: Policy?) -> String {
        switch event {
        case .cluster(let event): sentence(event)
        case .node(let event): sentence(event)
        case .group(let event): sentence(event)
        case .request(let event): sentence(event)
        case .proposal(let event): sentence(event, inList: policy?.membership == .events)
        case .removal(let event): sentence(event, policy)
        case .change(let event): event.legacyDescription?.sentence ?? sentence(event)
        case .seats(let event): sentence(event)
        case .step(let event): sentence(event)
        case .command(let event): sentence(event)
        case .move(let event): sentence(event)
        case .list(let event): ListSentences.sentence(event)
        case .old(let event): event.sentence
        }
    }

    private static func sentence(_ event: ClusterEvent) -> String {
        switch event {
        case .policyConfigured: "the policy was set"
        case .identified(let engine):
            "the cluster is \(engine.cluster), epoch \(engine.recoveryEpoch)"
        case .timeGap(let from, let to, let why):
            "no node was heard for \(length(to - from)) (\(why.rawValue)); full removal delays "
                + "start again"
        case .frozen(let silent):
            "removals are frozen: \(list(silent)) are silent, so Muster itself may be cut off"
        case .calmed:
            "enough nodes are heard again; the freeze ends if that lasts for a lease"
        case .thawed: "the freeze has ended, and removals are possible again"
        case .forgotten: "the cluster is forgotten; only its history remains"
        case .blinded(let blindness): "the manager may be cut off: \(words(blindness))"
        case .sighted: "the manager is not cut off; full removal delays start again"
        case .paused(let claim): "automation is paused \(words(claim))"
        case .pauseEnded(let id, let why): "the pause \(id.text) has ended: \(words(why))"
        case .resumed(.request): "a pause of automation has ended on request"
        case .resumed(let why): "the pause of automation has ended: \(words(why))"
        }
    }

    private static func sentence(_ event: NodeEvent) -> String {
        switch event {
        case .started(let up, let replaced): words(up, replacing: replaced)
        case .groupsChanged(let node, _, let groups):
            "\(node.text) has " + (groups.isEmpty ? "no group" : counted(groups.count, "group"))
        case .groupsAdded(let who, _, let added): "\(who.node.text) lists \(added.difference)"
        case .problemsChanged(let node, let problems): words(problems, of: node)
        case .spaceObserved(let node, let space): words(space, of: node)
        case .stopAnnounced(let node): "\(node.text) reports that it stops"
        case .leaveAnnounced(let node, let reason):
            "\(node.text) asks to be removed" + (reason.isEmpty ? "" : ": \(reason)")
        case .suspected(let node, _, let by):
            "\(node.text) is suspected" + (by.map { " by \($0.text)" } ?? ", because it is silent")
        case .down(let node, let heard, _): "\(node.text) is down, last heard \(moment(heard))"
        case .returned(let node, _): "\(node.text) is back"
        case .seenUp(let node, let by):
            "\(node.text) is silent, but \(by.text) reports that it is up"
        case .refused(let node, _, let refusal) where refusal.code == .floor:
            // The node asks to be removed or has lost its disk, but the group needs the member.
            "\(node.text) cannot be removed: \(sentence(refusal))"
        case .refused(let node, _, let refusal), .joinRefused(let node, _, let refusal):
            "\(node.text) cannot take part: \(sentence(refusal))"
        case .identityConflict(let node, let refusal):
            "the identity of \(node.text) is in conflict: \(sentence(refusal))"
        case .settingsChanged(let node, let settings): words(settings, of: node)
        case .inventoryChanged(let node, let inventory): words(inventory, of: node)
        case .logAccepted(let node): "\(node.text) counts again, although it had lost entries"
        case .conflictEnded(let node): "the identity conflict of \(node.text) has ended"
        case .strayObserved(let node, let stray): sentence(stray.refusal(of: node))
        case .strayEnded(let node, let group):
            "the server of \(node.text) leads no separate group \(group.text) any more"
        case .strayAccepted(let node, let group):
            "\(group.text) continues with the members that \(node.text) reports"
        case .matchNoted(let node, _, let matches): words(matches, of: node)
        case .joined(let node): "\(node.text) has joined"
        case .removed(let node, _, let reason): "\(node.text) was removed (\(reason.rawValue))"
        case .syncChanged(let node, let group, let status):
            "the copy of \(group.text) on \(node.text): \(sync(status))"
        case .held(let node, let claim): "\(node.text) is held \(words(claim))"
        case .stopAllowed(let node, _, let grant): PermitWords(of: node).sentence(grant)
        case .wentAway(let node): "the server of \(node.text) has stopped, as its hold allows"
        case .copiesMissed(let node, let disks): CopyWords.missing(disks, of: node)
        case .copiesGivenUp(let node, let waiver): CopyWords.givenUp(waiver, on: node)
        case .acceptedRisksEnded(let node):
            "the losses that were accepted for \(node.text) do not cover a later removal"
        case .serverSeen(let node, _): "the server of \(node.text) runs"
        case .permitChanged(let node, let new, let why): PermitWords(of: node).sentence(new, why)
        case .holdEnded(let node, let id, let why):
            "the hold \(id.text) of \(node.text) has ended: \(words(why))"
        case .released(let node, let why, let permit): words(why, of: node, permit)
        case .forgotten(let node): "\(node.text) is forgotten"
        case .drained(let node, let principal, _):
            "\(principal.text) drains \(node.text): its replicas move to other nodes"
        }
    }

    private static func words(_ up: NodeUp, replacing disk: StoreID?) -> String {
        "\(up.identity.node.text) is up (\(up.role.rawValue), start \(up.identity.start)"
            + (disk.map { ", with a new disk instead of \($0)" } ?? "") + ")"
    }

    private static func words(_ why: Event.ReleaseReason, of node: NodeID, _ permit: RequestID?)
        -> String
    {
        if let permit { return PermitWords(of: node).sentence(ofEnded: permit, why) }
        return why == .request
            ? "a hold or the drain of \(node.text) has ended: \(words(why))"
            : "the hold of \(node.text) has ended: \(words(why))"
    }

    private static func words(_ matches: [LogMatch], of node: NodeID) -> String {
        "the last known entries of \(node.text): "
            + matches.map { "\($0.group.text) \($0.index)" }.joined(separator: ", ")
    }

    private static func words(_ problems: [NodeProblem], of node: NodeID) -> String {
        if problems.isEmpty { return "\(node.text) reports no problem any more" }
        return "\(node.text) reports: " + problems.map(\.sentence).joined(separator: "; ")
    }

    private static func words(_ space: DiskSpace?, of node: NodeID) -> String {
        guard let space else { return "\(node.text) reports an impossible space" }
        return "\(node.text) has \(byteCount(space.free)) of \(byteCount(space.total)) free"
    }

    private static func sentence(_ event: GroupEvent) -> String {
        switch event {
        case .leaderObserved(let group, let leader, let term):
            "\(leader.text) leads \(group.text) in term \(term)"
        case .configurationObserved(let group, let version, let members, let pending):
            "\(group.text) has the members \(members.map { word($0) }.joined(separator: " ")) "
                + words(version)
                + (pending ? ", a change is pending" : "")
        case .driftDetected(let group, let appeared, let vanished, let changed):
            "\(group.text) was changed outside of Muster:"
                + part(" added", appeared) + part(" removed", vanished)
                + part(" changed", changed)
        case .configurationDisputed(let group, let version, let members):
            "\(group.text): other members were also reported \(words(version)): "
                + members.map { word($0) }.joined(separator: " ")
                + "; the group is not changed until a newer version is observed"
        case .deleted(let group): "\(group.text) is deleted"
        case .recreated(let group): "\(group.text) was deleted and created again"
        case .incarnationObserved(let group, let incarnation):
            "\(group.text) has the incarnation \(incarnation.text)"
        case .desiredChanged(let group, let count):
            "the target size of \(group.text) is \(counted(count, "voter"))"
        case .replicasAsked(let group, let count?, let isAtMost):
            "the settings of \(group.text) ask for \(isAtMost ? "at most " : "")"
                + counted(count, "replica")
        case .replicasAsked(let group, nil, _):
            "the settings of \(group.text) ask for no number of replicas any more"
        case .sizeObserved(let group, let bytes):
            "a replica of \(group.text) has \(byteCount(bytes))"
        case .majorityPrevailed(let group, let leader, let overruled):
            "a majority of \(group.text) follows \(leader.text)"
                + (overruled.map {
                    ", so the reports of \($0.text) that say otherwise do not count"
                }
                    ?? ", so its view replaces a wrong one")
        case .overrulingEnded(let group, let node):
            "the reports of \(node.text) about \(group.text) count again"
        case .removalWithdrawn(let group, let node):
            "\(node.text) is in \(group.text) again, so it does not count as removed any more"
        }
    }

    private static func sentence(_ event: RequestEvent) -> String {
        switch event {
        case .accepted(let id, nil): "request \(id.text) is accepted"
        case .accepted(let id, let node?):
            "request \(id.text) is accepted; the change of \(node.text) will answer it"
        case .rejected(let id, let refusal, _):
            "request \(id.text) was refused: \(sentence(refusal))"
        case .waits(let waiting):
            "request \(waiting.request.id.text) waits for new reports: \(sentence(waiting.refusal))"
        case .waitEnded(let id, _): "request \(id.text) waits no longer"
        case .completed(let id, nil): "request \(id.text) is done"
        case .completed(let id, let refusal?):
            "request \(id.text) failed: \(sentence(refusal))"
        }
    }

    private static func sentence(_ event: ProposalEvent, inList: Bool) -> String {
        switch event {
        case .withheld(_, _, let action, let refusal, _):
            "Muster does not \(asked(action, inList: inList)): \(sentence(refusal))"
        case .proposed(_, _, let action, _):
            "proposed: \(asked(action, inList: inList)); it waits for an approval"
        case .ended(.placement, _, let why):
            "the proposed moves were " + (why.map { "withdrawn: \(sentence($0))" } ?? "approved")
        case .ended(let rule, let node, nil):
            "the proposed \(rule.rawValue) of \(node.text) was approved"
        case .ended(let rule, let node, let why?):
            "the proposed \(rule.rawValue) of \(node.text) was withdrawn: \(sentence(why))"
        }
    }

    private static func sentence(_ event: RemovalEvent, _ policy: Policy?) -> String {
        switch event {
        case .scheduled(let node, _, let due):
            policy?.removesSilentNodes ?? false
                ? "\(node.text) will be removed at \(moment(due)) unless it returns"
                : "the removal delay of \(node.text) ends at \(moment(due))"
        case .rescheduled(let node, let due, let why):
            "the removal delay of \(node.text) now ends at \(moment(due)): \(words(why))"
        case .cancelled(let node, let why):
            "the removal of \(node.text) is cancelled: \(words(why))"
        case .blocked(let node, let refusal, _):
            "the removal of \(node.text) is blocked: \(sentence(refusal))"
        }
    }

    private static func sentence(_ event: ChangeEvent) -> String {
        switch event {
        case .started(let change, let proofs):
            "\(name(change)) starts (\(change.reason.rawValue))" + warnings(proofs)
        case .stalled(let node, let refusal, let retryAt):
            "\(node.text): the change is stalled until \(moment(retryAt)): \(sentence(refusal))"
        case .superseded(let node, let kind):
            "\(node.text): a \(noun(kind)) replaces the change"
        case .ended(let node, nil): "\(node.text): the change is done"
        case .ended(let node, let refusal?):
            "\(node.text): the change has ended: \(sentence(refusal))"
        }
    }

    private static func sentence(_ event: StepEvent) -> String {
        switch event {
        case .started(let node, let group, let name):
            place(node, group) + progress(name)
        case .blocked(let node, let group, let refusal, _):
            place(node, group) + "the change waits: \(sentence(refusal))"
        case .done(let node, let group, let name, let next):
            place(node, group) + result(name) + (next.map { "; next: \(progress($0))" } ?? "")
        case .failed(let node, let group, let name, let refusal):
            place(node, group) + "\(progress(name)) failed: \(sentence(refusal))"
        }
    }

    private static func sentence(_ event: CommandEvent) -> String {
        switch event {
        case .issued(let command, let proofs):
            "command: \(action(command))" + warnings(proofs)
        case .reported(let id, let node, let group):
            place(node, group) + "the agent reports that command \(id) has ended"
        case .failed(let id, let node, let group, let failure, _):
            place(node, group) + "command \(id) failed: \(words(failure))"
        case .inDoubt(let id, let node, let group):
            place(node, group) + "the outcome of command \(id) is unknown"
        case .doubtResolved(let id, let node, let group, let effect):
            place(node, group) + "command \(id) \(effect ? "took effect" : "had no effect")"
        case .observationAsked(let command):
            "an observation is requested: \(action(command))"
        case .addressAsked(let command, _): "command: \(action(command))"
        case .addressSettled(let node, nil): "the address of \(node.text) was corrected"
        case .addressSettled(let node, let refusal?):
            "the address of \(node.text) was not corrected: \(sentence(refusal))"
        }
    }

    private static func sentence(_ event: MoveEvent) -> String {
        switch event {
        case .started(let group, let move, _):
            "\(group.text): \(words(move)), because \(reason(move))"
        case .ended(let group, nil): "\(group.text): the move is done"
        case .ended(let group, let refusal?):
            "\(group.text): the move has ended: \(sentence(refusal))"
        }
    }

    // MARK: Words

    private static func warnings(_ proofs: [Proof]) -> String {
        proofs.compactMap(\.warning).map { "; " + $0 }.joined()
    }

    private static func words(_ claim: Claim) -> String {
        "until \(moment(claim.until)) by \(claim.owner)" + (claim.name.map { " for \($0)" } ?? "")
            + (claim.reason.isEmpty ? "" : ": \(claim.reason)")
    }

    /// Why a hold, a permit or a pause has ended.
    static func words(_ why: Event.ReleaseReason) -> String {
        switch why {
        case .request: "somebody has released it"
        case .expired: "it has expired"
        case .back: "the node is back and healthy"
        case .diskLost: "the node has come back without its data"
        case .renewed: "its owner has asked again, and gets a new one"
        }
    }

    static func words(_ why: RemovalEvent.RescheduleReason) -> String {
        switch why {
        case .gap: "Muster had not heard the cluster for a while"
        case .thaw: "removals had been frozen"
        case .evidence: "there was a sign of life"
        case .extended: "somebody asked for more time"
        case .released: "the delay starts again when Muster may act again"
        }
    }

    static func words(_ why: RemovalEvent.CancelReason) -> String {
        switch why {
        case .heard: "its agent was heard again"
        case .contact: "a leader reached it again"
        case .request: "somebody asked for that"
        case .removed: "it is no member any more"
        case .policy: "the policy has changed"
        }
    }

    /// Why the manager may be cut off.
    package static func words(_ blindness: Blindness) -> String {
        switch blindness.kind {
        case .fleet:
            "\(blindness.count) of the \(blindness.of) nodes that it serves fell silent at once"
        case .lag: "it reads records that are \(length(.milliseconds(blindness.count))) old"
        }
    }

    private static func place(_ node: NodeID, _ group: GroupID?) -> String {
        node.text + (group.map { " in \($0.text)" } ?? "") + ": "
    }

    private static func list(_ nodes: [NodeID]) -> String {
        nodes.map(\.text).joined(separator: " ")
    }

    private static func part(_ word: String, _ nodes: [NodeID]) -> String {
        nodes.isEmpty ? "" : word + " " + list(nodes)
    }

    private static func word(_ member: Member) -> String {
        member.node.text + (member.role == .learner ? "(learner)" : "")
    }
}

extension Event {
    package var proofs: [Proof] {
        switch self {
        case .request(.rejected(_, _, let proofs)), .removal(.blocked(_, _, let proofs)),
            .change(.started(_, let proofs)), .command(.issued(_, let proofs)),
            .proposal(.withheld(_, _, _, _, let proofs)), .proposal(.proposed(_, _, _, let proofs)),
            .move(.started(_, _, let proofs)):
            proofs
        case .step(.blocked(_, _, _, let proof?)): [proof]
        default: []
        }
    }
}
