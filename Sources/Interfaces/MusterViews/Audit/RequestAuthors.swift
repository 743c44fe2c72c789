package import MusterModel
internal import MusterWire

/// Finds the author behind a decision.
///
/// Only the first decision of a change contains the request. The later ones have just its principal
/// and its correlation. So this type gets the decisions in their order, and remembers the latest authors.
package struct RequestAuthors {
    private var recent: [String: RequestAuthor] = [:]
    private var earlier: [String: RequestAuthor] = [:]
    private let inputs = InputReader()

    /// At least so many authors are remembered.
    private static let countMin = 4096

    package init() {}

    /// Nil if nobody has asked for the decision, or if the request was not seen.
    package mutating func author(of decision: Decision) -> RequestAuthor? {
        guard let principal = decision.principal else { return nil }
        guard let author = RequestAuthor(of: decision, inputs) else {
            let known = recent[decision.correlation] ?? earlier[decision.correlation]
            return known?.principal == principal ? known : nil
        }
        if recent.count >= Self.countMin { (earlier, recent) = (recent, [:]) }
        recent[decision.correlation] = author
        // A request can take over a running change, which keeps its own correlation.
        for case .change(.started(let change, _)) in decision.events
        where change.principal == principal {
            recent[change.correlation] = author
        }
        return author
    }
}
