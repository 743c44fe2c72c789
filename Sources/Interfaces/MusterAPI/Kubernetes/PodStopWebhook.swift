import MusterCommandLine
import MusterGateway
import MusterHTTP
import MusterModel
import MusterRuntime
import MusterWire

/// Answers the admission reviews of Kubernetes. Whatever it cannot find out is a refusal.
struct PodStopWebhook: Sendable {
    let api: KubernetesAPI
    let cluster: ClusterID
    let stops: StopJudge
    let reminder: RolloutReminder
    /// The hash of the path after `admit`. An API server usually has no other credential.
    let secret: Hash
    let logger: Logger

    /// An object of Kubernetes has at most 3 MiB.
    static let bodyMax = 4 << 20

    /// A secret in base64 may have slashes, and a path does not keep them all.
    static func hash(ofSecret secret: String) -> Hash {
        Grant.hash(of: secret.split(separator: "/").joined(separator: "/"))
    }

    func reply(to request: HTTPRequest) -> HTTPServer.Reply {
        guard request.method == "POST", request.path.first == "admit",
            Self.hash(ofSecret: request.path.dropFirst().joined(separator: "/")) == secret
        else { return .prompt(.problem(404, "the gate is at POST /admit/SECRET")) }
        return .later { request in
            do {
                let review = try JSONReader.read(ofKubernetes: request.body, AdmissionReview.init)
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
            reason = ErrorSentence.refusingStop(after: error)
        }
        if let reason {
            if stop == .deletion && !review.isDry { await reminder.noteRefusedDeletion() }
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
        guard let pod, let label = pod.cluster else { return nil }
        guard label == cluster.text else {
            return "this gate guards only the cluster \(cluster); correct its webhook"
        }
        return try await stops.refusal(of: stop, pod, review)
    }
}
