package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// A request that helps with a refusal or a problem.
package struct Advice: Hashable, Sendable {
    package var action: Request.Action
    /// The policies that the request overrides.
    package var overrides: [Request.Override]
    /// The protected groups whose loss it accepts.
    package var riskedGroups: [String] = []
    /// The words that follow "to" in a sentence, such as "end the pause".
    package var purpose: String

    package init(
        _ action: Request.Action, overrides: [Request.Override] = [], to purpose: String
    ) {
        self.action = action
        self.overrides = overrides
        self.purpose = purpose
    }
}

extension ClusterState {
    /// The requests that help with a refusal now, the best first; empty if none does.
    ///
    /// A manager would accept each of them at this moment. If a request was refused, it is accepted
    /// after the advice was followed, or refused for another reason.
    ///
    /// - Parameter asked: the request or the automatic change that was refused; nil: none.
    package func advice(
        on refusal: Refusal, to asked: Advice? = nil, evidence: Evidence, at moment: Timestamp
    ) -> [Advice] {
        let adviser = Adviser(self, evidence, at: moment)
        return adviser.candidates(for: refusal, asked).filter { advice in
            guard let events = adviser.eventsIfAccepted(advice) else { return false }
            guard let asked, advice.isPreparation else { return true }
            let next = Adviser(applying(events, at: adviser.now), evidence, at: adviser.now)
            let after = next.answer(to: asked, id: "again")
            return after.lazy.compactMap(\.rejection).first?.code != refusal.code
        }
    }

    /// The request itself if a manager would accept it now, otherwise the requests that help with its
    /// refusal.
    package func ways(
        to asked: Advice, evidence: Evidence, at moment: Timestamp
    ) -> [Advice] {
        let adviser = Adviser(self, evidence, at: moment)
        guard let refusal = adviser.refusal(of: asked) else { return [asked] }
        return advice(on: refusal, to: asked, evidence: evidence, at: moment)
    }

    /// The request with which a node becomes a new member, whatever its disk contains.
    func replacementInPlace(of node: NodeID) -> Advice {
        let isEmpty = nodes[node].map { $0.blank && mustRejoin($0) } ?? false
        let purpose =
            isEmpty
            ? "replace the lost disk of \(node.text)"
            : "clear the disk of \(node.text) and let it join again with the data of the others"
        return Advice(.replace(node: node, with: node), to: purpose)
    }
}

extension Advice {
    /// Whether it does not replace the refused request, but makes it possible.
    fileprivate var isPreparation: Bool {
        switch action {
        case .configure, .adopt, .release, .resume: true
        case .add, .remove, .cancel, .promote, .demote, .transfer, .replace, .extend, .hold,
            .pause, .retry, .approve, .forget, .drain, .move, .cancelMove, .place, .holdUntilBack,
            .holdUntilFinished, .finish, .readdress:
            false
        }
    }
}
