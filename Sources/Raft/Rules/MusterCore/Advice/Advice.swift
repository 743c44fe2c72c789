package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// A request that Muster suggests to an operator, to resolve a refusal or a problem.
package struct Advice: Hashable, Sendable {
    package var action: Request.Action
    /// The policies that the request overrides.
    package var overrides: [Request.Override]
    /// The protected groups whose loss the request accepts.
    package var riskedGroups: [String] = []
    /// The id of the claim that it ends. Whoever follows the advice need not be the owner.
    package var claim: RequestID?
    /// What the request achieves, as a verb phrase such as "end the pause".
    package var purpose: String

    package init(
        _ action: Request.Action, overrides: [Request.Override] = [], to purpose: String
    ) {
        self.action = action
        self.overrides = overrides
        self.purpose = purpose
    }

    /// The request that ends a hold of the node; for nil, a pause.
    package init(ending claim: Claim, on node: NodeID?, to purpose: String) {
        self.init(node.map { .release(node: $0) } ?? .resume, to: purpose)
        self.claim = claim.publicID
    }
}

/// Decides requests one after the other, and returns the events of the last one.
package typealias DryRun = ([Request]) -> [Event]

extension ClusterState {
    /// The requests that would resolve a refusal, best first; empty if there are none.
    ///
    /// A dry run has shown that a manager would accept each of them now.
    ///
    /// - Parameters:
    ///   - refusedRequest: the request or automatic change that was refused, if any.
    ///   - listRules: needed if this state describes a list of members.
    package func advice(
        on refusal: Refusal, refusedRequest: Advice? = nil, evidence: Evidence,
        at moment: Timestamp, listRules: DryRun? = nil
    ) -> [Advice] {
        var adviser = Adviser(self, evidence, at: moment)
        adviser.listRules = listRules
        return adviser.candidateAdvice(for: refusal, refusedRequest).filter { advice in
            guard let events = adviser.eventsIfAccepted(advice) else { return false }
            guard let refusedRequest, advice.isPrerequisiteOfRefusedRequest else { return true }
            let after =
                listRules?([advice.request(id: "advice"), refusedRequest.request(id: "again")])
                ?? Adviser(applying(events, at: adviser.now), evidence, at: adviser.now)
                .dryRunEvents(for: refusedRequest, id: "again")
            return after.lazy.compactMap(\.rejection).first?.code != refusal.code
        }
    }

    /// The request itself if a manager would accept it now, otherwise the requests that help with
    /// its refusal.
    package func requestOrRemedies(
        for wantedRequest: Advice, evidence: Evidence, at moment: Timestamp
    ) -> [Advice] {
        let adviser = Adviser(self, evidence, at: moment)
        guard let refusal = adviser.refusal(of: wantedRequest) else { return [wantedRequest] }
        return advice(on: refusal, refusedRequest: wantedRequest, evidence: evidence, at: moment)
    }

    /// Why a manager would refuse the request now; nil if it would accept it.
    package func refusal(of request: Advice, evidence: Evidence, at moment: Timestamp) -> Refusal? {
        Adviser(self, evidence, at: moment).refusal(of: request)
    }

    /// The request that makes a node rejoin as a new member, with its disk cleared if necessary.
    package func adviceToReplaceDisk(of node: NodeID) -> Advice {
        let isEmpty = if case .lost = disk(of: node) { true } else { false }
        let purpose =
            isEmpty
            ? "replace the lost disk of \(node.text)"
            : "set the data of \(node.text) aside and let it join again with the data of the others"
        // Without the hook, the member would leave its groups and could not return.
        let precondition =
            nodes[node]?.missingStartHook == nil
            ? "" : " after you have given its agent the hook startMember"
        return Advice(.replace(node: node, with: node), to: purpose + precondition)
    }
}

extension Advice {
    func request(id: String) -> Request {
        var request = Request(
            id: RequestID(unchecked: id), principal: Principal(unchecked: "muster"), reason: "",
            validFor: Request.validityDefault, onlyAt: nil, overrides: overrides, action: action)
        (request.riskedGroups, request.permit) = (riskedGroups, claim)
        return request
    }

    /// Whether the refused request has to be repeated after this advice was followed.
    fileprivate var isPrerequisiteOfRefusedRequest: Bool {
        switch action {
        case .configure, .adopt, .release, .resume: true
        case .add, .remove, .cancel, .promote, .demote, .transfer, .replace, .extend, .hold,
            .pause, .retry, .approve, .forget, .drain, .move, .cancelMove, .place, .permit,
            .finish, .readdress, .named:
            false
        }
    }
}
