extension Duration {
    /// How long a test waits for something that a correct program does soon. Only a broken program
    /// reaches this limit, so it is long enough for a machine with very little processor time.
    package static let patience: Duration = .seconds(600)
}

/// An expected state that was not reached in time.
package struct NotReached: Error, CustomStringConvertible {
    package let description: String
}

/// Waits until a condition is true. The pauses become longer, and are longer than the checks: many
/// conditions read a whole log, and would take the processor from the work that they wait for.
///
/// Only the planned pauses count towards the limit. So the wait of a broken program ends after about a
/// minute, and a test that gets no processor time for a while does not fail for that.
///
/// - Parameter what: the condition in words, for the error.
/// - Throws: `NotReached` at the time limit, and the errors of the condition.
package func eventually(
    _ what: String, within limit: Duration = .seconds(75), _ isTrue: () async throws -> Bool
) async throws {
    var waited = Duration.zero
    var pause = Duration.milliseconds(5)
    while true {
        let begin = ContinuousClock.now
        if try await isTrue() { return }
        if waited >= limit {
            throw NotReached(description: "\(what): not within \(limit)")
        }
        let check = ContinuousClock.now - begin
        let planned = max(pause, min(check * 2, .milliseconds(750)))
        try await ContinuousClock().sleep(for: planned)
        waited += planned
        pause = min(pause * 2, .milliseconds(250))
    }
}
