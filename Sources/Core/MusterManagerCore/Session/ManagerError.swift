package import MusterLog
import MusterValues

/// Why a manager stopped without being asked to.
package enum ManagerError: Error, Sendable {
    /// The manager cannot continue without a person. The text says what happened and what to do.
    case halted(String)
    /// The log failed permanently.
    case log(LogError)
}

extension ManagerError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .halted(let reason): reason
        case .log(.topicMissing(let log, let place)):
            "the topic \(place.topic.name) of the log \(log), or its partition \(place.partition), "
                + "was deleted while a manager worked on it; restore it, then restart the manager"
        case .log(let error): "\(error)"
        }
    }
}
