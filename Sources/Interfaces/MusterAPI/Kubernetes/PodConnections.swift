import MusterAgent
import MusterHTTP

/// Finds the pods that are ready only in Kubernetes' records.
///
/// Kubernetes needs up to a minute to notice a dead machine, and its pods stay ready until then.
enum PodConnections {
    private static let limit = Duration.seconds(2)

    /// The names of the ready pods whose container accepts no connection now.
    static func unreached(among pods: [Pod], in container: String) async -> Set<String> {
        await withTaskGroup(of: String?.self) { group in
            for pod in pods where pod.serves(in: container) {
                group.addTask { await accepts(pod.endpoint(of: container)) ? nil : pod.name }
            }
            var names = Set<String>()
            for await case let name? in group { names.insert(name) }
            return names
        }
    }

    private static func accepts(_ endpoint: String?) async -> Bool {
        guard let endpoint, let place = HTTPPlace("tcp://\(endpoint)") else { return false }
        // The pod does not count, whatever the cause is.
        return (try? await HTTPExchange(place: place, limit: limit).run()) != nil
    }
}
