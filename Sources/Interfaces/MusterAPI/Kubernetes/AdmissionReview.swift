import MusterCommandLine
package import MusterWire

/// Kubernetes' question whether an operation may happen: `admission.k8s.io/v1`.
struct AdmissionReview: Sendable {
    /// The operations that stop a pod.
    enum Stop: String, Sendable {
        case eviction
        case deletion
    }

    private let uid: String
    let namespace: String
    let name: String
    let user: String
    /// Nil for other operations.
    let stop: Stop?
    let isDry: Bool
    /// Only the review of a deletion contains the pod.
    let pod: Pod?

    init(_ root: JSONValue) throws(JSONReadError) {
        guard let request = try root.at("request"), let id = try request.at("uid")?.string() else {
            throw root.invalid("no admission review")
        }
        uid = id
        namespace = try request.at("namespace")?.string() ?? ""
        user = try request.at("userInfo", "username")?.string() ?? ""
        let resource = try request.at("resource", "resource")?.string()
        let part = try request.at("subResource")?.string() ?? ""
        stop =
            switch (resource, part, try request.at("operation")?.string()) {
            case ("pods", "eviction", "CREATE"): .eviction
            case ("pods", "", "DELETE"): .deletion
            default: nil
            }
        pod = stop == .deletion ? try request.at("oldObject").map(Pod.init) : nil
        // The deletion of a collection names its pods only there.
        let named = try request.at("name")?.string()
        name = pod?.name ?? named ?? ""
        // `kubectl drain --dry-run=server` says it only in the eviction.
        let stages = try request.at("object", "deleteOptions", "dryRun").map(
            [String].init(reading:))
        isDry = try request.at("dryRun")?.bool() == true || stages?.isEmpty == false
    }

    /// Whether the pod is deleted because of a taint of its machine. Kubernetes does not try that again.
    var isByNodeController: Bool {
        pod?.isDrivenOutByTaint == true
            && [
                "system:serviceaccount:kube-system:node-controller",
                "system:kube-controller-manager",
            ]
            .contains(user)
    }

    /// With 429, `kubectl drain` and the autoscalers try again.
    func answer(refusal: String?) -> ResultValue {
        let status = refusal.map { reason -> ResultValue in
            ["code": .number(429), "reason": "TooManyRequests", "message": .text(reason)]
        }
        return [
            "apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
            "response": ["uid": .text(uid), "allowed": .flag(refusal == nil), "status": status],
        ]
    }
}

extension JSONReader {
    /// Reads an object of Kubernetes. Its `managedFields` may have more members than an input of Muster.
    package static func read<Value>(
        ofKubernetes bytes: [UInt8], _ body: (JSONValue) throws(JSONReadError) -> Value
    ) throws(JSONReadError) -> Value {
        try JSONReader().read(bytes, .common, body)
    }
}

extension JSONValue {
    /// The value below these names; nil if one is absent or null.
    func at(_ names: StaticString...) throws(JSONReadError) -> JSONValue? {
        var value = self
        for name in names {
            var object = try value.object()
            guard let member = object.member(name), !member.isNull else { return nil }
            value = member
        }
        return value
    }
}
