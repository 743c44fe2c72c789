import Dispatch
import MusterAgent

/// Does a program take the connections to its port?
///
/// The kernel accepts them for a program that hangs, too. But nearly each server closes a connection whose client
/// has ended its side. One that has done so once has to do it each time. For others, the connection is enough.
struct ConnectionCheck: Sendable {
    let place: HTTPPlace
    private var isKnownToReact = false

    /// How long a server that has never reacted delays a check.
    private static let firstPatience = Duration.milliseconds(100)

    init(_ place: HTTPPlace) { self.place = place }

    /// - Returns: why the check fails; nil if it passes.
    mutating func look(limit: Duration, on queue: DispatchQueue) async -> String? {
        do {
            let hasReacted = try await HTTPExchange(place: place, limit: limit)
                .knock(for: isKnownToReact ? limit : Self.firstPatience, on: queue)
            if hasReacted { isKnownToReact = true }
            return hasReacted || !isKnownToReact ? nil : "it does not answer in time"
        } catch {
            return error.description
        }
    }
}
