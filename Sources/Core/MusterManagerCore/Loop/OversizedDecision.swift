import MusterFormat
import MusterValues

/// A decision is too large for the log. The cluster continues without the decision, `muster status`
/// reports the problem, and a request is refused.
struct OversizedDecision: Error, CustomStringConvertible {
    let bytes: Int
    let limit: Int

    var description: String {
        "the record has \(bytes) bytes, and at most \(limit) can be written"
    }

    var quarantineReason: JSONReadError {
        JSONReadError(sentence: "the decision about this input cannot be written: \(self)")
    }

    func sentence(about subject: String, of cluster: ClusterID) -> String {
        "a decision about \(subject) of \(cluster) cannot be written: \(self)"
    }
}
