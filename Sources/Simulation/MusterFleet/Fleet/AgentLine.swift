internal import MusterLog
internal import Synchronization

/// The connection of one simulated process to the log. It can be cut.
final class AgentLine: WrappedLog {
    let base: any EventLog
    /// The appends that were submitted while the connection is cut; nil if it is not cut.
    private let lost = Mutex<[AppendCompletion]?>(nil)

    init(_ base: any EventLog) { self.base = base }

    /// Cuts the connection. Records are lost, and their sender learns this only from `mend`.
    func cut() { lost.withLock { $0 = $0 ?? [] } }

    /// Restores the connection. Every lost append fails.
    func mend() {
        for completion in lost.withLock({ $0.take() }) ?? [] {
            completion(.failure(.unavailable(log: url, reason: "the line was cut")))
        }
    }

    func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        if lost.withLock({ $0?.append(completion) }) != nil { return }
        base.submit(record, completion: completion)
    }
}
