internal import Dispatch
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Writes notes to the local journal on its own queue. Waiting notes are written together.
final class JournalWriter: Sendable {
    private let queue = DispatchQueue(label: "muster.agent.journal")
    private let waiting = Mutex<[(token: UInt64, note: AgentNote)]>([])
    /// Used on the queue alone.
    private let journal: Mutex<LocalJournal>
    private let mailbox: Mailbox<AgentInput>

    /// - Parameter mailbox: receives a message for each note when it is durable or has failed.
    init(_ journal: LocalJournal, telling mailbox: Mailbox<AgentInput>) {
        self.journal = Mutex(journal)
        self.mailbox = mailbox
    }

    func write(_ token: UInt64, _ note: AgentNote) {
        waiting.withLock { $0.append((token, note)) }
        queue.async { [self] in writeWaiting() }
    }

    /// Returns when all notes are written.
    func end() async { await queue.answer {} }

    private func writeWaiting() {
        let notes = waiting.withLock { waiting in
            defer { waiting = [] }
            return waiting
        }
        // Written together with an earlier one.
        if notes.isEmpty { return }
        var problem: LocalProblem?
        do throws(LocalProblem) {
            try journal.withLock { journal throws(LocalProblem) in
                try journal.append(notes.map(\.note))
                // The old file remains valid. The next note tries again.
                try? journal.compact()
            }
        } catch {
            problem = error
        }
        for (token, _) in notes {
            mailbox.send(
                problem.map { .noteFailed(token: token, reason: $0.description) }
                    ?? .noted(token: token))
        }
    }
}
