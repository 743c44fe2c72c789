package import MusterModel

extension Input {
    /// The answer of a manager without the option for short removal delays to a new request for
    /// one; nil for any other input.
    ///
    /// - Parameter known: the requests that were answered already.
    package func shortDelayRefusal(_ known: [RequestRecord]) -> [Event]? {
        guard case .request(let request) = content, case .configure(let patch) = request.action,
            let delay = patch.removalDelay, delay < Policy.removalDelayMin,
            !known.contains(where: { $0.id == request.id })
        else { return nil }
        let text =
            "removalDelay \(delay.milliseconds) ms is under the minimum of "
            + "\(Policy.removalDelayMin.milliseconds) ms; only a manager started with "
            + "--allow-short-removal-delay accepts that"
        return [.request(.rejected(request.id, Refusal.invalidPolicy(text), proofs: []))]
    }
}
