internal import MusterJournal

extension ClientError {
    /// Translates the errors of the log and of its journal.
    static func translating<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
    ) async throws -> Result {
        do {
            return try await translatingLog { try await body() }
        } catch {
            throw translated(ifOfJournal: error)
        }
    }

    /// Any other error stays as it is.
    static func translated(ifOfJournal error: any Error) -> any Error {
        guard error is ProjectionError || error is JournalReader.Failure else { return error }
        return ClientError.unusable("\(error)")
    }
}
