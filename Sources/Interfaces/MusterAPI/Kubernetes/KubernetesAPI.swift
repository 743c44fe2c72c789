import MusterAgent
import MusterCommandLine
import MusterHTTP
import MusterModel
import MusterRuntime
import MusterWire

/// The API server of the Kubernetes cluster in which this process runs, with the rights of its pod.
struct KubernetesAPI: Sendable {
    /// That of this pod.
    let namespace: String
    private let server: String
    private let account: String
    let security: TLSFiles

    /// The service account lacks a right.
    struct Forbidden: Error, CustomStringConvertible {
        let path: String
        var description: String { "the service account has no right to \(path); extend its Role" }
    }

    /// - Parameter account: the folder of the service account.
    init(environment: [String: String], account: String) throws(LocalProblem) {
        guard let host = environment["KUBERNETES_SERVICE_HOST"],
            let port = environment["KUBERNETES_SERVICE_PORT"].flatMap({ UInt16($0) })
        else {
            throw LocalProblem("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set")
        }
        self.account = account
        server = "https://" + HostPort.text(host, port)
        namespace = try Self.line(of: account + "/namespace")
        security = try TLSFiles(authority: account + "/ca.crt", certificate: nil, key: nil)
    }

    /// The first word of a small file.
    static func line(of path: String) throws(LocalProblem) -> String {
        guard let text = SavedText.string(try LocalFile.content(of: path, max: 64 << 10)) else {
            throw LocalProblem("\(path) has \(SavedText.zeroBytes)")
        }
        return String(text.split(whereSeparator: \.isWhitespace).first ?? "")
    }

    // MARK: Reading

    /// Nil if the pod does not exist.
    func pod(_ name: String) async throws -> Pod? {
        try await ask(path("api/v1", "pods", name)).map {
            try JSONReader.read(ofKubernetes: $0, Pod.init)
        }
    }

    /// The pods with the label of that cluster.
    func pods(of cluster: ClusterID) async throws -> [Pod] {
        let selector = HTTPTarget.encode("muster/cluster=\(cluster.text)")
        let body = try await ask("api/v1/namespaces/\(namespace)/pods?labelSelector=\(selector)")
        return try JSONReader.read(ofKubernetes: body ?? []) { root throws(JSONReadError) in
            try root.at("items")?.array().read(Pod.init) ?? []
        }
    }

    /// The declared number of pods; nil if the set does not exist.
    func replicas(of set: String) async throws -> Int? {
        try await ask(path("apis/apps/v1", "statefulsets", set)).map {
            try JSONReader.read(ofKubernetes: $0) { root throws(JSONReadError) in
                Int(try root.at("spec", "replicas")?.integer(UInt32.self) ?? 0)
            }
        }
    }

    /// The keys of a Secret that `ChartSecrets` keeps there.
    func secret(_ name: String) async throws -> [String: [UInt8]] {
        guard let body = try await ask(path("api/v1", "secrets", name)) else {
            throw LocalProblem("there is no Secret \(name)")
        }
        let keys: [StaticString] = ["seed", "gate", "key", "certificate", "authority", "reader"]
        return try JSONReader.read(ofKubernetes: body) { root throws(JSONReadError) in
            var found: [String: [UInt8]] = [:]
            for key in keys {
                found["\(key)"] = try root.at("data", key).flatMap { each throws(JSONReadError) in
                    Base64.bytes(of: try each.string())
                }
            }
            return found
        }
    }

    // MARK: Writing

    /// Sets one key of a ConfigMap.
    func set(_ key: String, to value: String, in map: String) async throws {
        let data = ResultValue.object([.init(name: key, value: .text(value))])
        try await change(path("api/v1", "configmaps", map), by: ["data": data])
    }

    /// Sets these keys of a Secret, and leaves its others.
    func fill(secret name: String, with files: [String: [UInt8]]) async throws {
        if files.isEmpty { return }
        let data = files.map { ResultValue.Member(name: $0, value: .text(Base64.text(of: $1))) }
        try await change(path("api/v1", "secrets", name), by: ["data": .object(data)])
    }

    func setMinAvailable(_ count: Int, in budget: String) async throws {
        let spec: ResultValue = ["minAvailable": .number(Int64(count))]
        try await change(path("apis/policy/v1", "poddisruptionbudgets", budget), by: ["spec": spec])
    }

    /// Changes a condition of a StatefulSet that has no meaning for Kubernetes.
    func touchStatus(of set: String, at moment: Timestamp) async throws {
        let time = ResultValue.text(RFC3339.text(milliseconds: moment.milliseconds))
        let condition: ResultValue = [
            "type": "MusterGateReady", "status": "True", "lastTransitionTime": time,
        ]
        let status: ResultValue = ["conditions": .array([condition])]
        try await change(
            path("apis/apps/v1", "statefulsets", set) + "/status", by: ["status": status])
    }

    /// Tells all webhooks of a ValidatingWebhookConfiguration the path and the authority of the gate.
    func connect(webhooks name: String, to gate: String, trusting authority: [UInt8]) async throws {
        let kind = "apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
        let path = "\(kind)/\(HTTPTarget.encode(name))"
        guard let body = try await ask(path) else { throw LocalProblem("there is no \(path)") }
        let names = try JSONReader.read(ofKubernetes: body) { root throws(JSONReadError) in
            try root.at("webhooks")?.array().read { each throws(JSONReadError) in
                try each.at("name")?.string() ?? ""
            } ?? []
        }
        let service: ResultValue = ["path": .text(gate)]
        let client: ResultValue = [
            "caBundle": .text(Base64.text(of: authority)), "service": service,
        ]
        let webhooks = names.map { ["name": .text($0), "clientConfig": client] as ResultValue }
        try await change(path, by: ["webhooks": .array(webhooks)])
    }

    // MARK: Requests

    private func path(_ group: String, _ kind: String, _ name: String) -> String {
        "\(group)/namespaces/\(namespace)/\(kind)/\(HTTPTarget.encode(name))"
    }

    private func change(_ path: String, by patch: ResultValue) async throws {
        if try await ask(path, patch: JSONRendering.line(patch)) == nil {
            throw LocalProblem("there is no \(path)")
        }
    }

    private func ask(_ path: String, patch: String? = nil) async throws -> [UInt8]? {
        guard let place = HTTPPlace("\(server)/\(path)") else {
            throw LocalProblem("\(server) is no address")
        }
        // Kubernetes renews the token.
        let headers = [
            "Authorization: Bearer " + (try Self.line(of: account + "/token")),
            "Content-Type: application/strategic-merge-patch+json", "Accept: application/json",
        ]
        var exchange = HTTPExchange(
            place: place, headers: headers, body: patch, limit: .seconds(4), security: security)
        exchange.method = patch == nil ? nil : "PATCH"
        let answer: HTTPExchange.Answer
        do {
            answer = try await exchange.run()
        } catch {
            throw LocalProblem("Kubernetes' API server cannot be asked: \(error)")
        }
        if answer.status == 404 { return nil }
        if answer.status == 403 { throw Forbidden(path: path) }
        guard answer.status == 200 else {
            throw LocalProblem("Kubernetes answers \(answer.status) for \(path)")
        }
        return answer.body
    }
}
