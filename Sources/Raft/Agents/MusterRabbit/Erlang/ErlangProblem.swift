/// Why a call has no result. The text is a part of a sentence.
package enum ErlangProblem: Error, Hashable, Sendable {
    /// No broker listens there. Nothing was called.
    case absent(String)
    /// RabbitMQ starts or stops there, and uses its data. The call has no effect.
    case starting(String)
    /// The broker refuses the connection. Nothing was called, and a person has to correct
    /// something.
    case refused(String)
    /// Erlang cannot be started on this machine. Nothing was called.
    case unusable(String)
    /// There was no answer in time, so the effect is unknown.
    case silent(String)
    /// The function ended with an error, so the effect is unknown.
    case failed(String)

    /// RabbitMQ has begun its start, and has not ended it.
    static let unfinishedStart = starting("RabbitMQ is still starting")
    /// RabbitMQ runs without its metadata store, and cannot say anything about its queues.
    static let endedMnesia = silent("its database Mnesia has ended, as it does on a full disk")
    /// The process still has members of quorum queues, which may vote.
    static let crashed = silent("RabbitMQ has crashed inside its process")

    /// Whether only a restart helps, although a part of the broker still works.
    var isPartialFailure: Bool { self == .endedMnesia || self == .crashed }
}

extension ErlangProblem: CustomStringConvertible {
    package var description: String {
        switch self {
        case .absent(let text), .starting(let text), .refused(let text), .unusable(let text),
            .silent(let text), .failed(let text):
            text
        }
    }
}
