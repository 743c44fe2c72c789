import MusterLog
import MusterReading

extension Query {
    /// Follows the journal from the end of the query, as long as `body` runs.
    func follow<Result>(
        withEvents: Bool = false, _ body: (JournalFollower) async throws -> Result
    ) async throws -> Result {
        try await log.withReader {
            try await body(JournalFollower(projection, $0, withEvents: withEvents))
        }
    }
}
