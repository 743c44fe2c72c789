internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterJournal
internal import MusterLog
package import MusterModel
internal import MusterState

/// The result of a request, or of its dry run.
package struct RequestOutcome: ResultObject {
    /// How far the request has come.
    package enum Word: String, CaseIterable, ResultConvertible {
        /// A dry run: it would be accepted.
        case possible
        /// A dry run: it would be accepted, but a server that it needs cannot start or join.
        case blocked
        /// Appended. The command did not wait for the outcome.
        case appended
        /// No manager has answered within the time limit.
        case unanswered
        /// Accepted, and still in progress at the time limit.
        case accepted
        case completed
        case rejected
        /// Accepted, but failed in the end.
        case failed
    }

    package let cluster: ClusterID
    package let request: Request
    let isDry: Bool
    package var word: Word
    package var refusal: Refusal?
    /// What the request lacked, if it has had to wait for evidence; in a dry run, if it would.
    package var awaited: Refusal?
    /// Why no report will soon end the refusal, such as a lost majority; nil if one may.
    var lastingObstacle: String?
    var proofs: [Proof] = []
    var events: [Event] = []
    /// The evidence about the node of the request.
    package var about: [String] = []
    /// The change in progress that the request waits for; nil if the request started it.
    package var joined: String?
    /// The steps of the change that the request waits for; empty if it is over.
    package var steps: [GroupStep] = []
    /// The outcomes of further requests of the same command.
    package var others: [RequestOutcome] = []
    package var sequence: SequenceNumber?
    package var at: Timestamp?
    package var appended: Timestamp?
    package var version: MembershipVersion?
    package var policy: Policy?
    /// The policy before `configure`.
    var policyBefore: Policy?
    /// The members that do not count any more, because the cluster accepts other data.
    var leftBehind: [NodeID] = []
    /// All moves that follow a dry run; nil if the request cannot move replicas.
    var forecast: MoveForecast?
    /// Why the change of a dry run could not finish; nil if nothing is known against it.
    var obstacle: String?
    /// The nodes of a dry run, and the problems of their cluster; nil for any other request.
    var diagnosis: (nodes: [NodeID], problems: ClusterProblems)?
    /// What automation does next, if the request has switched it on.
    var upcomingChanges: [UpcomingChange] = []
    package var background: String?
    /// The requests that would help instead, or that make this one possible.
    var advice: [Advice] = []
    /// Whether suggested commands name the cluster: it is one of several, or this command named it.
    package var namesCluster = false
    /// Whether nothing had to be changed.
    package var isIdle = false
    package var position: Position?

    package init(cluster: ClusterID, request: Request, _ word: Word, isDry: Bool = false) {
        self.cluster = cluster
        self.request = request
        self.word = word
        self.isDry = isDry
    }

    /// Adds a decision.
    ///
    /// - Parameters:
    ///   - before: the state before it; nil if the cluster began with it.
    ///   - after: the state after it. A dry run has none, and gives the one before it.
    /// - Returns: whether the outcome is final.
    package mutating func take(
        _ events: [Event], from before: ClusterState?, to after: ClusterState, at moment: Timestamp
    ) -> Bool {
        version = after.membershipVersion
        policy = after.policy
        var isOver = false
        for event in events {
            switch event {
            case .cluster(.policyConfigured): policyBefore = before?.policy
            case .cluster(.identified(let identity)):
                leftBehind = (before?.membersExcluded(byAdopting: identity) ?? []).filter { node in
                    // An empty disk has no data to which the cluster could return.
                    before?.nodes[node].map { !$0.content.wasEmptyAtStart || $0.engine != nil }
                        ?? false
                }
            case .request(.accepted(request.id, let node)):
                word = .accepted
                // The request may join a change that was already in progress.
                var change = node.flatMap { after.changes[$0] }
                for case .change(.started(let again, _)) in events where again.began < moment {
                    change = change ?? again
                }
                joined = change.map { Messages.joined($0, by: request.id, at: moment) }
            case .request(.waits(let waiting)) where waiting.request.id == request.id:
                awaited = waiting.refusal
            case .request(.rejected(request.id, let refusal, _)):
                word = .rejected
                self.refusal = refusal
                isOver = true
            case .request(.completed(request.id, let refusal)):
                word = refusal == nil ? .completed : .failed
                self.refusal = refusal
                isIdle = refusal == nil && events.allSatisfy(isNoise) && self.events.isEmpty
                isOver = true
            default: break
            }
        }
        if word != .rejected, events.contains(where: \.releasesAutomation) {
            upcomingChanges = after.upcomingChanges(after: isDry ? events : [], at: moment)
        }
        for proof in events.flatMap(\.proofs) { take(proof) }
        self.events += events.filter { !isNoise($0) }
        return isOver
    }

    /// Adds background, the evidence about the node of the request, and the requests that help.
    ///
    /// - Parameter evidence: nil: it was not read, because the request was not refused.
    package mutating func explain(
        _ state: ClusterState, _ evidence: Evidence?, at moment: Timestamp
    ) {
        if let refusal {
            background =
                switch refusal.code {
                case .noLeader where state.hasNoServer || state.hasNoRaftGroup:
                    Messages.firstServer(of: state)
                case .unknownNode: Messages.nearNode(refusal, state)
                case .otherData
                where request.action.node.flatMap { state.nodes[$0]?.content.wasEmptyAtStart }
                    == true:
                    "the node has not said that it has data; if it has, first publish node-up with --has-data"
                case .alreadyMember
                where request.action.node.map { .replace(node: $0, with: $0) } == request.action:
                    "a node replaces itself only after its agent has reported a stopped server or a lost disk, which takes some seconds"
                default: Messages.background(refusal, state)
                }
        }
        if word == .completed, case .add(let node, _, _, _) = request.action,
            state.isPlaced, state.groups(of: node).isEmpty
        {
            let placement = CommandText("placement", of: namesCluster ? cluster : nil)
            background =
                "Muster has accepted \(node), which has no replica yet. Its server joins the others when it gets the first one; "
                + "`\(placement)` shows what moves next"
        }
        if word == .completed, case .permit(let node, _) = request.action {
            background = wordsOnChosenName(ofPermitFor: node)
        }
        if word == .completed {
            switch request.action.unnamed {
            case .release, .resume:
                background = Messages.remainingClaims(on: request.action.node, state)
            default: break
            }
        }
        guard let evidence else { return }
        if let group = refusal?.group, state.groups[group] != nil {
            let health = state.inspection(evidence: evidence, at: moment).health(of: group)
            let isUnheard = health.lastReportTime.map { moment - $0 > state.lease } ?? true
            if health.condition == .lost {
                lastingObstacle = "\(group) has lost its majority"
            } else if health.condition == .unknown, isUnheard {
                lastingObstacle = "no leader of \(group) reports"
            }
        }
        if let refusal, word == .rejected {
            var asked = Advice(request.action, overrides: request.overrides, to: "")
            asked.riskedGroups = request.riskedGroups
            advice = state.advice(
                on: refusal, refusedRequest: asked, evidence: evidence, at: moment,
                listRules: state.hasMemberList ? { state.dryRunInList($0, at: moment) ?? [] } : nil)
        }
        if let node = request.action.node {
            about = Messages.silence(of: node, state, evidence, at: moment)
        }
    }

    /// Tells the owner of a permit the name that Muster has given to it.
    private func wordsOnChosenName(ofPermitFor node: NodeID) -> String? {
        guard let name = grant?.permit.claim.name else { return nil }
        let owner = claimedOwner.map { ["--as", $0.text] } ?? []
        let finish = CommandText(
            "finish", node.text, options: ["--name", name.text] + owner,
            of: namesCluster ? cluster : nil)
        return "the permit has the name \(name.text); after the work, run `\(finish)`"
    }

    /// Whether it is refused for a reason that the next reports will not end.
    package var isRefusedForGood: Bool { word == .rejected && !(isDry && awaited != nil) }

    /// The permit that it has got; nil if it has none.
    package var grant: PermitGrant? {
        for case .node(.stopAllowed(_, _, let grant?)) in events where grant.permit.id == request.id
        {
            return grant
        }
        return nil
    }

    /// Without the steps of a finished change.
    package var brief: RequestOutcome {
        var brief = self
        brief.proofs = []
        brief.about = []
        brief.events = events.filter { !Self.isStep($0) }
        return brief
    }

    private static func isStep(_ event: Event) -> Bool {
        switch event {
        case .step(.started), .step(.done), .step(.blocked), .command(.issued), .command(.reported):
            true
        // Warnings are shown once.
        case .change(.started(_, let proofs)): proofs.allSatisfy { $0.warning == nil }
        default: event.setsSeats
        }
    }

    /// Keeps the newest proof for each change of a group.
    private mutating func take(_ proof: Proof) {
        let old = proofs.firstIndex {
            $0.group == proof.group && $0.change == proof.change && $0.node == proof.node
        }
        if let old { proofs[old] = proof } else { proofs.append(proof) }
    }

    /// Whether the event repeats the outcome, or changes nothing.
    private func isNoise(_ event: Event) -> Bool {
        switch event {
        case .request(.accepted(request.id, _)), .request(.rejected(request.id, _, _)),
            .request(.completed(request.id, _)), .request(.waits), .request(.waitEnded),
            .command(.observationAsked), .list(.noted), .list(.joinRequested),
            .list(.joinAbandoned):
            true
        default: false
        }
    }
}
