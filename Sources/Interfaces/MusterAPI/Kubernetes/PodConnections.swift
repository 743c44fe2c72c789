import MusterAgent
import MusterHTTP

/// Finds the pods that are ready only in Kubernetes' records.
///
/// Kubernetes needs up to a minute to notice a dead machine, and its pods stay ready until then. A
/// connection alone proves nothing: the kernel accepts it for a frozen server, and so does the proxy of a mesh.
struct PodConnections {
    let container: String
    /// Any authority. The gate sends no secret, and an untrusted certificate is an answer too.
    let security: TLSFiles

    private static let limit = Duration.seconds(2)

    /// The names of the ready pods whose server does not answer now.
    func unreached(among pods: [Pod]) async -> Set<String> {
        let ready = pods.filter { $0.serves(in: container) }
        return await withTaskGroup(of: String?.self) { group in
            for pod in ready {
                for scheme in ["http", "https"] {
                    group.addTask { await answers(pod, over: scheme) ? pod.name : nil }
                }
            }
            var silent = Set(ready.map(\.name))
            for await case let name? in group { silent.remove(name) }
            return silent
        }
    }

    private func answers(_ pod: Pod, over scheme: String) async -> Bool {
        guard let endpoint = pod.endpoint(of: container),
            let place = HTTPPlace("\(scheme)://\(endpoint)/")
        else { return false }
        do {
            let answer = try await HTTPExchange(place: place, limit: Self.limit, security: security)
                .run()
            // A proxy has other codes for a missing server, and for a client that it keeps out.
            return answer.status == 200 || answer.status == 404
        } catch {
            return error.hasReplied
        }
    }
}
