internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

/// What the manager has last published about the local node, and whether that node still runs.
final class OwnRecord: Sendable {
    struct State {
        /// Nil until there is a record about the present start.
        var record: MemberRecord?
        var hasEnded = false
    }

    let state = Watched(State())

    /// The record as of the decision that has issued a command, or a later one.
    ///
    /// - Throws: `CommandRefusal` if it does not arrive.
    func record(since work: Work) async throws -> MemberRecord {
        let found = await state.first(until: .now + .seconds(10)) {
            $0.record.map { $0.sequence >= work.id.sequence } ?? false
        }
        guard let record = found?.record else {
            throw CommandRefusal("the topic members does not show the node's present state")
        }
        return record
    }
}
