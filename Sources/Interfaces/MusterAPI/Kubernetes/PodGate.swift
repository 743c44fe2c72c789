import MusterCommandLine
import MusterCore
import MusterGateway
import MusterHTTP
import MusterModel
import MusterRuntime
import MusterWire

/// Answers admission reviews with `hold --until-back`. Whatever it cannot find out is a refusal.
struct PodGate: Sendable {
    let api: KubernetesAPI
    let cluster: ClusterCommands
    let size: DeclaredSize?
    /// The hash of the last segment of the path. An API server usually has no other credential.
    let secret: Hash
    let holdLimit: Duration
    let logger: Logger

    /// An object of Kubernetes has at most 3 MiB.
    static let bodyMax = 4 << 20

    func reply(to request: HTTPRequest) -> HTTPServer.Reply {
        guard request.method == "POST", request.path.count == 2, request.path[0] == "admit",
            Grant.hash(of: request.path[1]) == secret
        else { return .prompt(.problem(404, "the gate is at POST /admit/SECRET")) }
        return .later { request in
            do {
                let review = try JSONReader().read(request.body, .input, AdmissionReview.init)
                return .json(review.answer(refusal: await judge(review)))
            } catch {
                return .problem(400, "the body is no admission review: \(error)")
            }
        }
    }

    /// Why the operation may not happen; nil if it may.
    private func judge(_ review: AdmissionReview) async -> String? {
        guard let stop = review.stop else { return nil }
        let reason: String?
        do {
            reason = try await refusal(of: stop, review)
        } catch {
            reason =
                "Muster cannot tell whether the pod may stop: \(ClusterCommands.sentence(error))"
        }
        if let reason {
            logger.notice(
                "the \(stop.rawValue) of a pod is refused",
                ["pod": .text(review.name), "reason": .text(reason)])
        }
        return reason
    }

    private func refusal(of stop: AdmissionReview.Stop, _ review: AdmissionReview) async throws
        -> String?
    {
        guard review.namespace == api.namespace else {
            return "this gate guards only the namespace \(api.namespace); correct its webhook"
        }
        let pod = if let pod = review.pod { pod } else { try await api.pod(review.name) }
        guard let pod, let label = pod.cluster, pod.isAlive else { return nil }
        guard label == cluster.id.text else {
            return "this gate guards only the cluster \(cluster.id); correct its webhook"
        }
        if try await size?.isShutDown(pod.name) == true { return nil }
        if let reason = try await size?.whyItStays(pod.name) { return reason }
        // Kubernetes stops the pod at once, so a server that is down cannot come back in between.
        var words = ["hold", "--until-back", "--already-down", "--for=\(holdLimit.milliseconds)ms"]
        if review.isDry { words.append("--dry-run") }
        if pod.risksProtected { words.append("--risk-protected") }
        let reason = "\(stop.rawValue) of the pod \(pod.name) by \(review.user.cut(toBytes: 200))"
        // Kubernetes may ask several times about one stop. The same session only renews the permit.
        let answer = try await SharedLog.$session.withValue(0) { [words] in
            try await cluster.run(words, pod.node, because: reason)
        }
        if let refusal = answer.refusal { return refusal }
        if !review.isDry { try await finishIfDown(pod.node, because: reason) }
        return nil
    }

    /// A server that is down has no stop that could end its permit. So the permit is to end when the
    /// next pod is healthy.
    private func finishIfDown(_ node: String, because reason: String) async throws {
        let permits = try await cluster.state()?.nodes[NodeID(unchecked: node)]?.permits
        guard let permits, permits.run == nil,
            let own = permits.all.last(where: { $0.interval.reason == reason && $0.lastStop == nil }
            )
        else { return }
        _ = try await cluster.run(
            ["finish", "--permit=\(own.id.text)", "--settle=5s", "--no-wait"], node, because: reason
        )
    }
}
