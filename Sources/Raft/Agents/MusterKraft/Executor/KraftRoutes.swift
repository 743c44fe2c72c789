internal import MusterAgent
internal import MusterModel
internal import Synchronization

/// Checks that controllers can be called at the addresses that they advertise.
///
/// A follower calls the leader, so it keeps up even if its own address is wrong. Nobody can ask it
/// for its vote, however, or follow it. The fault shows only at the next election.
final class KraftRoutes: Sendable {
    private let client: KraftClient
    private let verdicts = Mutex<[Route: LastCheck]>([:])

    /// How the other controllers call one of them.
    struct Route: Hashable, Sendable {
        var id: Int32
        var cluster: String
        var listener: String
        /// Nil if it has no such listener.
        var address: KafkaAddress?
        /// Whether the agent's settings for TLS and login are those of this listener.
        var canAsk: Bool
    }

    /// Why a controller cannot be called.
    struct Fault: Hashable, Sendable {
        /// A part of a sentence, after the name of the controller.
        var text: String
        /// Whether it has lasted for longer than a start or a stop of the controller explains.
        var isLasting: Bool
    }

    private struct LastCheck {
        var fault: String?
        var since: ContinuousClock.Instant
        var checked: ContinuousClock.Instant
    }

    /// Allows for one lost packet, and is shorter than the time for which a view is fresh.
    private static let limit = Duration.seconds(2)
    /// How long a good route is not checked again.
    private static let validity = Duration.seconds(5)
    private static let lasting = Duration.seconds(3)

    init(security: KafkaSecurity) { client = KraftClient(security: security, limit: Self.limit) }

    /// Checks these routes at the same time.
    ///
    /// - Parameter anew: whether also those are checked that were good a moment ago.
    func check(_ routes: [Route], anew: Bool) async {
        await withDiscardingTaskGroup { tasks in
            for route in routes {
                let known = verdicts.withLock { $0[route] }
                let isGood = known.map { $0.fault == nil && .now - $0.checked < Self.validity }
                if anew || isGood != true {
                    tasks.addTask { self.note(await self.call(route), of: route) }
                }
            }
        }
    }

    /// The result of the last check; nil if it was good, or if there was none.
    func fault(of route: Route) -> Fault? {
        guard let verdict = verdicts.withLock({ $0[route] }), let text = verdict.fault else {
            return nil
        }
        return Fault(text: text, isLasting: verdict.checked - verdict.since >= Self.lasting)
    }

    private func note(_ fault: String?, of route: Route) {
        let now = ContinuousClock.now
        verdicts.withLock { verdicts in
            // After a pause in the checks, the controller may have been stopped and started.
            let earlier = verdicts[route].flatMap {
                $0.fault != nil && now - $0.checked < Self.validity * 4 ? $0.since : nil
            }
            verdicts = verdicts.filter { $0.key.id != route.id }
            verdicts[route] = LastCheck(fault: fault, since: earlier ?? now, checked: now)
        }
    }

    /// - Returns: the fault; nil if there is none.
    private func call(_ route: Route) async -> String? {
        guard let address = route.address else {
            return "has no address for the listener \(route.listener)"
        }
        let place = "advertises \(address) as \(route.listener)"
        // Every address of Kafka is a valid URL.
        let probe = try? Probe(node: KraftSeat.node(of: route.id), url: "tcp://\(address)")
        if let failure = await probe?.look(limit: Self.limit) {
            return "\(place), where nobody can be reached (\(failure))"
        }
        return route.canAsk
            ? await stranger(at: address, route).map { "\(place), where \($0)" } : nil
    }

    /// Who answers instead of the controller. An address such as `localhost` leads to another
    /// controller on each machine.
    private func stranger(at address: KafkaAddress, _ route: Route) async -> String? {
        do throws(KafkaProblem) {
            let cluster = try await client.ask(address) { connection throws(KafkaProblem) in
                _ = try KraftServer(route.id, asking: connection)
                return try connection.controllers().cluster
            }
            return cluster == route.cluster ? nil : "a controller of another cluster listens"
        } catch .refused(.wrongServer, _) {
            return "another server of Kafka listens"
        } catch .unknown {
            return "no controller answers"
        } catch {
            // It is slow, or refuses the agent. Neither keeps other controllers from calling it.
            return nil
        }
    }
}
