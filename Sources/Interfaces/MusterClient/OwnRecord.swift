internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

/// What the manager has last published about the local node of a Raft cluster.
final class OwnRecord: Sendable {
    /// Nil until there is a record about the present start.
    let newest = Watched<MemberRecord?>(nil)

    /// The record as of the decision that has issued a command, or a later one.
    ///
    /// - Throws: `CommandRefusal` if it does not arrive.
    func record(since work: Work) async throws -> MemberRecord {
        let found = await newest.first(until: .now + .seconds(10)) {
            $0.map { $0.sequence >= work.id.sequence } ?? false
        }
        guard case let record?? = found else {
            throw CommandRefusal("the topic members does not show the node's present state")
        }
        return record
    }
}
