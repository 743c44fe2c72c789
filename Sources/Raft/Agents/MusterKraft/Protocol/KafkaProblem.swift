internal import MusterModel

/// Why a request to Kafka did not succeed. The text is a part of a sentence.
enum KafkaProblem: Error, Hashable, Sendable {
    /// Nothing listens there.
    case absent(String)
    /// The request had no effect and may succeed later.
    case failed(String)
    /// It had no effect, and a person has to correct something first.
    case refused(NodeProblem.Code, String)
    /// There was no answer in time, so the effect is unknown.
    case silent(String)
    /// There is no valid answer, so the effect is unknown.
    case unknown(String)
    /// The server does not lead the controllers.
    case notLeader

    /// Adds the name of the server.
    func at(_ address: KafkaAddress) -> KafkaProblem {
        switch self {
        case .absent(let text): .absent("\(address): \(text)")
        case .failed(let text): .failed("\(address): \(text)")
        case .refused(let code, let text): .refused(code, "\(address): \(text)")
        case .silent(let text): .silent("\(address): \(text)")
        case .unknown(let text): .unknown("\(address): \(text)")
        case .notLeader: .notLeader
        }
    }

    /// The same problem, if it occurred before the request for a change was sent.
    var beforeChange: KafkaProblem {
        switch self {
        case .silent(let text), .unknown(let text): .failed(text)
        case .absent, .failed, .refused, .notLeader: self
        }
    }
}

extension KafkaProblem: CustomStringConvertible {
    var description: String {
        switch self {
        case .absent(let text), .failed(let text), .refused(_, let text), .silent(let text),
            .unknown(let text):
            text
        case .notLeader: "the controller does not lead"
        }
    }
}
