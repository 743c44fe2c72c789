package import MusterCommandLine
internal import MusterCore
internal import MusterLog
package import MusterModel
internal import MusterState

// The result of a request for people and programs.

extension RequestOutcome {
    /// These refusals mean that something does not exist.
    private static let absences: [Refusal.Code] = [.unknownNode, .unknownGroup]

    package var exitCode: ExitCode {
        switch word {
        case .possible, .appended, .completed: .ok
        case .unanswered, .accepted: .timedOut
        case .blocked: .conflict
        case .rejected, .failed:
            refusal.map { Self.absences.contains($0.code) } == true ? .notFound : .conflict
        }
    }

    /// What the request asks for.
    package var wish: String {
        policy?.membership == .events
            ? ListSentences.asked(request.action) : Messages.asked(in: request)
    }

    package var sentence: String {
        let what = wish
        let why = refusal.map { " (\($0.code.rawValue)): \($0.sentence)" } ?? ""
        return switch word {
        case .possible: "\(what): possible\(already); nothing was changed"
        case .blocked:
            "\(what): would be accepted, but \(obstacle ?? ""); nothing was changed"
        case .appended: "\(what): sent; `muster log -f` shows what becomes of it"
        case .unanswered where awaited != nil:
            "\(what): waits for new reports, because \(awaited?.sentence ?? ""); `\(wait)` waits for its end"
        case .unanswered:
            "\(what): sent, and no manager has answered yet; `muster status` tells whether "
                + "one runs and decides"
        case .accepted:
            "\(what): accepted and still under way; `\(wait)` waits for its end"
        case .completed: "\(what): done" + (isIdle ? already : took)
        case .rejected: "\(what): refused\(why)" + (isDry ? "; nothing was changed" : "")
        case .failed: "\(what): accepted, but failed\(why)"
        }
    }

    private var wait: CommandText {
        CommandText(
            "wait", options: ["--for", "request/\(request.id.text)=ended"],
            of: namesCluster ? cluster : nil)
    }

    private var already: String { isIdle && ignored.isEmpty ? ", it was so already" : "" }

    /// The settings of Raft that the request has given to a list.
    private var ignored: [String] {
        guard word == .completed, let policy, policy.membership == .events,
            case .configure(let patch) = request.action, !isDry
        else { return [] }
        return PolicyMembers.changes(from: policy, to: patch.applied(to: policy)).map {
            "\($0.name) is a setting of Raft clusters, and a list ignores it"
        }
    }

    private var took: String {
        guard let at, let appended, at > appended else { return "" }
        return " after \(Messages.length(at - appended))"
    }

    // MARK: Result

    package static let form = ResultForm<RequestOutcome>([
        .init("cluster", "the cluster's name", .hidden) { $0.cluster },
        .init(
            "outcome",
            "the outcome of the request; blocked: in a dry run, a server that it needs cannot start or join",
            .hidden
        ) { $0.word },
        .init("sentence", "the description of the outcome", .lines) { $0.sentence },
        .init("joins", "the earlier change that the request waits for", .lines) { $0.joined },
        .init("refusal", "the reason of the refusal or failure", .hidden) { $0.refusal },
        .init("proofs", "the proofs for the outcome", .table(nil)) { $0.proofs },
        .init("background", "more details, for example of a refusal", .lines) {
            $0.background
        },
        .init("seen", "the evidence for the proofs, as text", .lines) { outcome in
            outcome.proofs.compactMap { proof in
                Messages.view(of: proof).map { "seen: \(proof.group.text) led by \($0)" }
            } + outcome.about
        },
        .init("rule", "the rule that led to the refusal", .lines) { $0.rule },
        .init("steps", "the current steps of an unfinished change", .table(nil)) { $0.steps },
        .init("events", "the events of the decision, also for --dry-run", .lines) {
            $0.decided + $0.ignored
        },
        .init("moves", "the first 64 moves of replicas, for --dry-run", .lines) { outcome in
            (outcome.forecast?.listed ?? []).map {
                Messages.sentence(.move(.started($0.group, $0.move, proofs: [])))
            }
        },
        .init("movesTotal", "the number of all moves, for --dry-run", .hidden) {
            $0.forecast?.moves.count
        },
        .init("movesByNode", "what each node gets and gives up in all moves", .table(nil)) {
            $0.forecast?.nodes
        },
        .init("movesSummary", "the number of moves and what remains, as text", .lines) {
            $0.forecast?.sentences
        },
        .init("follows", "what automation does next, and when", .lines) { outcome in
            outcome.upcomingChanges.map { Messages.sentence($0) }
        },
        .init("instead", "an alternative to the request", .lines) { $0.instead },
        .init(
            "findings", "the findings about the nodes of the request, for --dry-run",
            .blocks(labelledBy: "severity")
        ) { $0.diagnosis.map { NodeFindings($0.problems).about($0.nodes) } },
        .init("permit", "the id of the permit that was granted", .hidden) {
            $0.isDry ? nil : $0.grant?.permit.id
        },
        .init("name", "the name of that permit, for `finish` and `release`", .hidden) {
            $0.isDry ? nil : $0.grant?.permit.claim.name
        },
        .init("request", "the id of the request") { $0.request.id },
        .init("seq", "the newest decision about the request", title: "decision") { $0.sequence },
        .init("at", "the time of that decision", .hidden) { $0.at },
        .init("membershipVersion", "the membership version for which the outcome is valid") {
            $0.version
        },
        .init("topic", "the topic of the request's record", .hidden) {
            $0.position?.partition.topic.name
        },
        .init("partition", "the partition of that record", .hidden) {
            $0.position?.partition.partition
        },
        .init("offset", "the offset of that record", .hidden) { $0.position?.offset },
        .init("others", "the outcomes for the other nodes", .hidden) {
            $0.others.isEmpty ? nil : AnyResults(values: $0.others.compactMap(\.resultValue))
        },
    ])

    /// A form cannot contain itself.
    private struct AnyResults: ResultConvertible {
        let values: [ResultValue]

        static var resultDescription: ResultDescription { .init(shape: .array(.any)) }
        var resultValue: ResultValue? { .array(values) }
    }

    /// The name that `--as` has given to a request for a permit. Without it, an advised command would ask
    /// for another owner.
    var claimedOwner: Principal? {
        switch request.action {
        case .permit, .named:
            guard let sender = request.sender, !sender.isAuthenticated else { return nil }
            return sender.account == request.principal.text ? nil : request.principal
        default: return nil
        }
    }

    /// What to do instead, or before the request is sent again.
    private var instead: String? {
        let help = Messages.help(advice, as: claimedOwner, in: namesCluster ? cluster : nil)
        let outlook =
            lastingObstacle.map { "\($0); `muster status` says what to do" }
            ?? "this usually ends within seconds, and a request would wait for that"
        let first =
            isDry && awaited != nil
            ? outlook
            : Messages.firstStep(
                request.action, refusal, advice, inList: policy?.membership == .events)
        return ((first ?? "") + help).trimmingPrefix("; ").description.unlessEmpty
    }

    /// The events as sentences, and the changed values of a policy.
    private var decided: [String] {
        events.flatMap { event -> [String] in
            if case .cluster(.identified) = event, let first = leftBehind.first {
                let names = leftBehind.map(\.text).joined(separator: " ")
                let back = CommandText(.adopt(node: first), of: namesCluster ? cluster : nil)
                return [
                    Messages.sentence(event),
                    "no longer counted, because they have other data: \(names); to return to their "
                        + "data, run `\(back)`",
                ]
            }
            if isDry, case .node(.stopAllowed(let node, _, let grant?)) = event {
                return [PermitWords(of: node).forecast(grant)]
            }
            guard case .cluster(.policyConfigured(let new)) = event else {
                if case .proposal = event { return [Messages.sentence(event, policy)] }
                return [Messages.sentence(event)]
            }
            let isNewList = policyBefore == nil && new.membership == .events
            var defaults = Policy()
            if isNewList {
                defaults = PolicyPatch.choosingMemberList.applied(to: defaults)
                defaults.liveness = .auto
            }
            let changes = PolicyMembers.changes(from: policyBefore ?? defaults, to: new)
            let was = policyBefore == nil ? "by default" : "was"
            return [isDry ? "the policy would be set" : Messages.sentence(event)]
                + (isNewList ? ["the cluster is a list of members"] : [])
                + changes.map { "\($0.name): \($0.to) (\(was) \($0.from))" }
        }
    }

    private var rule: String? {
        guard refusal != nil else { return nil }
        let event = Event.request(.completed(request.id, refusal))
        return Messages.rule(event, policy).map { "rule: " + $0 }
    }
}

extension Messages {
    /// Describes how long a node has been silent; empty for a node that is heard. For example:
    /// `n3: silent to us for 6 m; out of contact with the leader of g1 for 6 m`.
    package static func silence(
        of node: NodeID, _ state: ClusterState, _ evidence: Evidence, at moment: Timestamp
    ) -> [String] {
        let lease = state.policy?.lease ?? Policy().lease
        var parts: [String] = []
        if let heard = evidence.nodes[node]?.heard.appended {
            if moment - heard > lease { parts.append("silent to us for \(length(moment - heard))") }
        } else if let known = state.nodes[node], !known.agent.isHeard {
            parts.append("\(known.liveness.rawValue) since \(self.moment(known.livenessSince))")
        }
        for (group, seen) in evidence.groups {
            guard let since = seen.members[node]?.outOfContactSince else { continue }
            parts.append(
                "out of contact with the leader of \(group.text) for \(length(moment - since))")
        }
        return parts.isEmpty ? [] : ["\(node.text): " + parts.joined(separator: "; ")]
    }

    /// `n3 is being removed (since 14:02:05 UTC, requested by ann); this request waits for the end
    /// of the same change`.
    package static func joined(_ change: Change, by request: RequestID, at moment: Timestamp)
        -> String
    {
        var begun = change
        // The first request did not start the change, so a rule did.
        if change.requests.first == request { begun.principal = nil }
        return Refusal.busy(change.node, with: begun, at: moment).sentence
            + "; this request waits for the end of the same change"
    }
}
