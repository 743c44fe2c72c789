import MusterAgent
import MusterCommandLine
import MusterHTTP
import MusterRuntime
import MusterWire

/// The API server of the Kubernetes cluster in which this process runs, with the rights of its pod.
struct KubernetesAPI: Sendable {
    /// That of this pod.
    let namespace: String
    private let server: String
    private let account: String
    private let security: TLSFiles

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
        let bytes = SavedText.utf8(try LocalFile.content(of: path, max: 64 << 10))
        return String(decoding: bytes.split { $0 <= 0x20 }.first ?? [], as: UTF8.self)
    }

    /// Nil if the pod does not exist.
    func pod(_ name: String) async throws -> Pod? {
        try await ask("api/v1", "pods", name).map { try JSONReader().read($0, .input, Pod.init) }
    }

    /// The declared number of pods; nil if the set does not exist.
    func replicas(of set: String) async throws -> Int? {
        try await ask("apis/apps/v1", "statefulsets", set).map {
            try JSONReader().read($0, .input) { root throws(JSONReadError) in
                Int(try root.at("spec", "replicas")?.integer(UInt32.self) ?? 0)
            }
        }
    }

    /// Sets one key of a ConfigMap.
    func set(_ key: String, to value: String, in map: String) async throws {
        let patch: ResultValue = ["data": .object([.init(name: key, value: .text(value))])]
        if try await ask("api/v1", "configmaps", map, patch: JSONRendering.line(patch)) == nil {
            throw LocalProblem("there is no ConfigMap \(map)")
        }
    }

    private func ask(_ group: String, _ kind: String, _ name: String, patch: String? = nil)
        async throws -> [UInt8]?
    {
        let path = "\(group)/namespaces/\(namespace)/\(kind)/\(HTTPTarget.encode(name))"
        guard let place = HTTPPlace("\(server)/\(path)") else {
            throw LocalProblem("\(server) is no address")
        }
        // Kubernetes renews the token.
        let headers = [
            "Authorization: Bearer " + (try Self.line(of: account + "/token")),
            "Content-Type: application/merge-patch+json", "Accept: application/json",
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
        guard answer.status == 200 else {
            throw LocalProblem("Kubernetes answers \(answer.status) for \(path)")
        }
        return answer.body
    }
}
