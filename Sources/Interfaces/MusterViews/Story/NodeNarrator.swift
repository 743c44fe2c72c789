internal import MusterModel
internal import MusterState

/// Tells how a node starts, falls silent, is held, comes and goes.
struct NodeNarrator {
    let context: Narrator

    func happenings(_ event: NodeEvent) -> [Happening] {
        var verbatim: Happening { context.verbatim(.node(event)) }
        return switch event {
        case .started(let up, let replaced): started(up, hasOtherDisk: replaced != nil)
        case .stopAnnounced(let node):
            away(node, [.says("the agent of \(node) announced that it stops")])
        case .suspected(let node, let heard, let by):
            isSuspectedSinceThen(node)
                ? away(node, [by == nil ? lastHeard(node, heard) : verbatim]) : []
        case .down(let node, let heard, _): away(node, [lastHeard(node, heard), down(node)])
        case .returned(let node, _):
            context.open.contains(.silence(node))
                ? [.says("\(node) was heard again"), .closes(.silence(node))] : []
        case .problemsChanged(let node, let problems): reported(problems, by: node)
        case .leaveAnnounced(let node, let reason):
            [.origin, .says("\(node) asked to be removed" + Narrator.quoted(reason))]
        case .refused(let node, _, let refusal), .joinRefused(let node, _, let refusal):
            refused(node, refusal)
        case .strayObserved(let node, _):
            [.sequel, .opens(.outside(node)), verbatim]
        case .logAccepted(let node), .strayEnded(let node, _), .strayAccepted(let node, _):
            [.closes(.outside(node)), verbatim]
        case .identityConflict(let node, let refusal): conflict(of: node, refusal)
        case .conflictEnded(let node): [.closes(.conflict(node)), verbatim]
        case .drained(let node, _, _):
            [
                .origin, .opens(.drain(node)),
                .says("\(context.person) began to drain \(node)" + context.givenReason),
            ]
        case .held(let node, let claim): held(node, claim, "put \(node) on hold", permit: claim.id)
        case .holdEnded(let node, let id, _): [.closes(.hold(node, permit: id)), verbatim]
        case .stopAllowed(let node, _, let grant?):
            held(
                node, grant.permit.claim, "got a permit to stop \(node)", permit: grant.permit.id
            )
        case .permitChanged(_, _, let why): why == .finished || why == .extended ? [verbatim] : []
        case .wentAway(let node):
            [.says("Muster noted that the permitted stop of \(node) had taken place")]
        case .released(let node, let why, let permit): released(node, why, permit)
        case .joined(let node):
            settled(node) + [.closes(.outside(node)), .says("\(node) finished joining")]
        case .removed(let node, _, _): removed(node)
        case .syncChanged(let node, let group, .failed(let reason, _)):
            [.tells(.init(start: "\(node) could not copy", group: group, end: ": \(reason)"))]
        case .seenUp, .copiesMissed, .copiesGivenUp, .forgotten, .stopAllowed: [verbatim]
        case .groupsChanged, .groupsAdded, .spaceObserved, .inventoryChanged, .settingsChanged,
            .matchNoted,
            .syncChanged, .serverSeen, .acceptedRisksEnded:
            []
        }
    }

    private func started(_ up: NodeUp, hasOtherDisk: Bool) -> [Happening] {
        let node = up.identity.node
        let how =
            if hasOtherDisk {
                up.blank ? " with an empty disk in place of its old one" : " with another disk"
            } else {
                (up.identity.start.value > 1 ? " again" : "") + (up.blank ? ", without data" : "")
            }
        // A start on the same disk tells nothing about the server.
        let subject =
            up.identity.start.value > 1 && !hasOtherDisk ? "the agent of \(node)" : node.text
        let told: [Happening] = [.closes(.silence(node)), .says("\(subject) started\(how)")]
        if context.scope.isOfGroup {
            return hasOtherDisk || context.open.contains(.silence(node)) ? told : []
        }
        // What is still wrong after a start is recorded again.
        let ended: [Happening] = [.closes(.problem(node)), .closes(.conflict(node))]
        let isNew = up.blank && (hasOtherDisk || up.identity.start.value == 1)
        return [.origin, isNew ? .opens(.outside(node)) : .closes(.outside(node))] + ended + told
    }

    private func conflict(of node: NodeID, _ refusal: Refusal) -> [Happening] {
        // The refusal names a process only if that process has the node's own disk.
        let source =
            context.scope.announcement(behind: context.decision).map { "\($0.boot)" }
                == refusal.text
            ? "an earlier copy of its disk, as on a machine that was cloned or set back to a snapshot"
            : "another disk or process"
        let sentence =
            "\(node) reported from \(source), so Muster first waited to see whether two machines use its name"
        return [
            .sequel, .opens(.conflict(node)),
            .tells(.init(start: sentence, refusal: .identityConflict)),
        ]
    }

    private func refused(_ node: NodeID, _ refusal: Refusal) -> [Happening] {
        // A founder looks like a stranger until a leader has reported the members.
        let scope = context.scope
        if refusal.code == .notListed, scope.isComplete, scope.members.isEmpty,
            scope.present.isMember(node)
        {
            return []
        }
        let isToldAsWait = context.decision.events.contains {
            if case .removal(.blocked(node, _, _)) = $0 { true } else { false }
        }
        if isToldAsWait || refusal.code == .tombstoned && context.scope.gone.contains(node) {
            return []
        }
        if refusal.code == .storeChanged {
            // The finding says whether the earlier disk should return, or the member be replaced.
            let sentence =
                "Muster stopped counting on \(node), because this disk lacks its earlier votes and data"
            return [
                .sequel, .opens(.outside(node)),
                .tells(.init(start: sentence, refusal: refusal.code)),
            ]
        }
        let aboutNode: [Refusal.Code] = [
            .notListed, .tombstoned, .storeRegressed, .foreign, .stray,
        ]
        let told: Happening =
            aboutNode.contains(refusal.code)
            ? .tells(.init(start: refusal.sentence, refusal: refusal.code))
            : .says("the membership of \(node) could not be changed", refusal)
        return [.sequel, .opens(.outside(node)), told]
    }

    /// A suspicion that has ended was either harmless, or the node went down.
    private func isSuspectedSinceThen(_ node: NodeID) -> Bool {
        let known = context.scope.present.nodes[node]
        return known?.liveness == .suspect && known?.livenessSince == context.decision.at
    }

    /// That a removed node is switched off explains nothing.
    private func away(_ node: NodeID, _ told: [Happening]) -> [Happening] {
        isGone(node) ? [] : [.origin, .opens(.silence(node))] + told
    }

    private func isGone(_ node: NodeID) -> Bool {
        context.scope.gone.contains(node) && context.scope.present.membership(of: node) == .removed
    }

    private func lastHeard(_ node: NodeID, _ moment: Timestamp) -> Happening {
        .tells(.init(start: "\(node) was last heard", at: moment))
    }

    private func down(_ node: NodeID) -> Happening {
        var sentence = "\(node) counted as down"
        // A removal is scheduled all the same, but it would not happen at its time.
        if context.scope.held.contains(node) || context.scope.isFrozen { return .says(sentence) }
        for case .removal(.scheduled(node, _, let due)) in context.decision.events {
            sentence += "; its removal was planned for \(Messages.moment(due))"
        }
        return .says(sentence)
    }

    private func reported(_ problems: [NodeProblem], by node: NodeID) -> [Happening] {
        if isGone(node) { return [.closes(.problem(node))] }
        // Each outage of another server breaks a link, so only a link that is still broken is told.
        let lasting = context.scope.present.nodes[node]?.problems ?? []
        let brokenLink = problems.first {
            !$0.unreached.isEmpty && lasting.contains($0)
        }
        if let worst = problems.present.first(where: \.code.isTrouble) ?? brokenLink {
            // A full disk ranks below the stop that it causes.
            let fullDisk = problems.first { $0.code == .diskFull && $0 != worst }
            let texts = [worst, fullDisk].compactMap { $0?.text }
            return [
                .trouble, .opens(.problem(node)),
                .tells(
                    .init(
                        start: "the agent of \(node) reported: \(texts.joined(separator: "; "))",
                        isState: true)),
            ]
        }
        guard context.open.contains(.problem(node)) else { return [] }
        return [
            .closes(.problem(node)),
            .says("the agent of \(node) stopped reporting that problem"),
        ]
    }

    private func held(_ node: NodeID, _ claim: Claim, _ deed: String, permit: RequestID?)
        -> [Happening]
    {
        let sentence =
            "\(context.scope.author?.name ?? claim.owner) \(deed) until \(Messages.moment(claim.until))"
            + (claim.name.map { " for \($0)" } ?? "")
        return [
            .origin, .opens(.hold(node, permit: permit)),
            .says(sentence + Narrator.quoted(claim.reason)),
        ]
    }

    private func released(_ node: NodeID, _ why: Event.ReleaseReason, _ permit: RequestID?)
        -> [Happening]
    {
        let end = Happening.closes(.hold(node, permit: permit))
        if why == .request, permit == nil {
            return [
                end, .closes(.drain(node)),
                .says("\(context.person) ended a hold or the drain of \(node)"),
            ]
        }
        let what = permit == nil ? "the hold of" : "the permit to stop"
        return [end, .says("\(what) \(node) ended: \(Messages.words(why))")]
    }

    private func settled(_ node: NodeID) -> [Happening] {
        let owner = context.scope.change(of: node)?.node ?? node
        return [.closes(.change(owner)), .closes(.removalDelay(node))]
    }

    /// The episode of a removed node lasts until it has joined again.
    private func removed(_ node: NodeID) -> [Happening] {
        let isInPlace = context.scope.changes[node]?.newcomer?.node == node
        guard context.scope.subject == .node(node), !isInPlace else { return settled(node) }
        return settled(node) + [
            .closes(.drain(node)), .opens(.outside(node)),
            .says("the removal of \(node) was complete"),
        ]
    }
}
