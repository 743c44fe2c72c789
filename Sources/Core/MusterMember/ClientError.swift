internal import MusterLog
package import MusterValues

/// An error of the client. `description` is a sentence.
///
/// A refused request is no error.
public enum ClientError: Error, Hashable, Sendable {
    /// An invalid name or value. Correct the caller.
    case invalid(String)
    /// The log does not answer, or is full. The message may have been appended. A repeated request
    /// with the same id has no second effect.
    case unavailable(String)
    /// The log cannot be used, or contains data that this version cannot read. An operator must
    /// check it.
    case unusable(String)
    /// The node's data directory cannot be used: it is in use or damaged, or belongs to another
    /// node of a Raft cluster.
    case folder(String)
    /// The lease is lost, because another process has become the node or its log failed
    /// permanently. Stop the service.
    case leaseLost(String)
}

extension ClientError: CustomStringConvertible {
    /// A sentence for people.
    public var description: String {
        switch self {
        case .invalid(let text), .unavailable(let text), .unusable(let text), .folder(let text),
            .leaseLost(let text):
            text
        }
    }
}

extension ClientError {
    /// Checks a name that the service has given.
    package static func name<Value: Name>(
        _ text: String, _ what: String, as type: Value.Type = Value.self
    ) throws(ClientError) -> Value {
        do {
            return try Value(text)
        } catch {
            throw .invalid("the name of a \(what) \(error.description)")
        }
    }

    /// Turns the errors of the log into those that a service sees.
    package static func translatingLog<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
    ) async throws -> Result {
        do {
            return try await body()
        } catch let error as LogError {
            throw error.isTransient
                ? ClientError.unavailable("\(error)") : ClientError.unusable("\(error)")
        }
    }
}
