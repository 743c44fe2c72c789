import MusterCore
package import MusterList
package import MusterModel
import MusterRaftMachine
import MusterState

// Rule 10.11: whose rules decide an input?

extension AnyCluster {
    /// The answer to that question.
    package enum Jurisdiction {
        case raft
        /// The list may be one that the input founds.
        case list(MemberList, ListInput)
        /// The input means nothing to the list.
        case nobody
    }

    /// - Parameter allowsShortDelay: see `ManagerSettings`.
    package func jurisdiction(over input: Input, allowsShortDelay: Bool) -> Jurisdiction {
        guard let list = list ?? listFounded(by: input) else { return .raft }
        return ListInput(input, in: list, allowsShortDelay: allowsShortDelay).map {
            .list(list, $0)
        } ?? .nobody
    }

    /// The list with which the cluster would begin; nil unless its kind is open, and the input states that kind.
    private func listFounded(by input: Input) -> MemberList? {
        switch input.content {
        case .fact(.lifecycle(let event)) where event.kind == .nodeUp: break
        case .request where input.patch?.asksForList(after: raft?.policy) == true: break
        case .fact, .request, .wake: return nil
        }
        return isKindOpen ? raft.map(MemberList.init(translating:)) : nil
    }

    /// The form in which the journal gets a decision of a list.
    ///
    /// - Returns: nil if the decision was to found the list, and does not. The rules of Raft then refuse the request.
    package func recorded(_ decision: ListDecision, on input: Input) -> AnyDecision? {
        guard let list else {
            return decision.events.first?.configuresList == true ? AnyDecision(decision) : nil
        }
        guard let patch = input.patch, decision.events.contains(.list(.ended)) else {
            return AnyDecision(decision)
        }
        // Only format 1 can hold the policy with which the cluster continues.
        var single = MusterModel.Decision(describing: decision)
        let policy = patch.applied(to: Policy(describing: list.policy))
        single.events = single.events.map {
            $0 == .cluster(.forgotten) ? .cluster(.policyConfigured(policy)) : $0
        }
        return AnyDecision(single)
    }

    /// What the decision of Raft's rules about an input has to say about the kind of the cluster.
    package func kindChoice(for input: Input, decided events: [Event]) -> KindChoice? {
        guard let patch = input.patch, let raft, raft.policy == nil || raft.kindChoice != nil,
            raft.nodes.isEmpty,
            case .request(.completed)? = events.last
        else { return nil }
        if patch.membership != nil { return raft.kindChoice == nil ? nil : .raft }
        return patch.joinPolicy.map { $0 == .listed ? .openToListed : .open } ?? raft.kindChoice
            ?? .open
    }

    /// What the rules answer without any heartbeats, in the form that views read.
    ///
    /// - Returns: with the events, whether heartbeats could have changed them.
    package func decideUnheard(_ input: Input, at moment: Timestamp) -> (
        events: [Event], isCertain: Bool
    ) {
        if let decision = decisionOfList(
            on: input, given: ListEvidence(), at: moment, allowsShortDelay: true)
        {
            // A log has a limit of clusters, and 0.46.0 quarantined what came before `configure`.
            return (decision.described.events, list != nil || input.patch != nil)
        }
        let answer = described.decideRecordingReads(on: input, evidence: Evidence(), at: moment)
        return (answer.events, answer.read == nil && !answer.events.mayBeDeferred)
    }

    /// A decision with only its time and its events; nil if the rules of Raft decide the input.
    package func decisionOfList(
        on input: Input, given evidence: ListEvidence, at moment: Timestamp, allowsShortDelay: Bool
    )
        -> AnyDecision?
    {
        let nobody = ManagerIdentity(id: .unknown, version: "")
        var decision = ListDecision(
            at: moment, cause: .timer(.periodic), manager: nobody, events: [])
        switch jurisdiction(over: input, allowsShortDelay: allowsShortDelay) {
        case .raft: return nil
        case .nobody: return AnyDecision(decision)
        case .list(let list, let translated):
            decision.events = list.decide(translated, given: evidence, at: moment).events
            decision.statement = translated.statement
            return recorded(decision, on: input)
        }
    }
}

extension ClusterState {
    /// What a list would answer now to the last of some requests, after it has had the others. Nil if the rules
    /// of Raft decide one of them.
    package func dryRunInList(_ requests: [Request], at moment: Timestamp) -> [Event]? {
        list(after: requests, at: moment)?.events
    }

    /// The list as those requests would leave it, with the answer to the last one.
    package func list(after requests: [Request], at moment: Timestamp) -> (
        cluster: AnyCluster, events: [Event]
    )? {
        // Where the policy has a short removal delay, the managers accept one.
        let isShort = policy.map { $0.removalDelay < Policy.removalDelayMin } ?? false
        var (cluster, events) = (AnyCluster(self), [Event]?.none)
        for request in requests {
            let input = Input(cluster: id, source: .dryRun, content: .request(request))
            guard
                let decision = cluster.decisionOfList(
                    on: input, given: ListEvidence(), at: max(at, moment), allowsShortDelay: isShort
                )
            else { return nil }
            cluster.evolve(decision, hash: head.hash)
            events = decision.described.events
        }
        return events.map { (cluster, $0) }
    }
}

extension Input {
    /// Nil unless it is a `configure`.
    fileprivate var patch: PolicyPatch? {
        if case .request(let request) = content, case .configure(let patch) = request.action {
            patch
        } else {
            nil
        }
    }
}

extension PolicyPatch {
    /// Whether it sets anything that only a list of members can have.
    fileprivate func asksForList(after policy: Policy?) -> Bool {
        if let membership = self.membership { return membership == .events }
        if self.sync != nil || self.liveness != nil { return true }
        // Whoever sets the lease expects heartbeats, and learns that the delay is too short for them.
        guard let removalDelay = self.removalDelay, self.lease == nil, self.replicas == nil else {
            return false
        }
        return removalDelay < (policy ?? Policy()).lease * Policy.downLeases
    }
}
