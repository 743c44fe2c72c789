import MusterAgent
import MusterCommandLine
import MusterGateway
import MusterHTTP
import MusterModel
import MusterRemote
import MusterRuntime
import MusterWire

/// Makes the secrets of a chart inside the cluster, once, so that rendering the chart needs nothing random.
///
/// The Secret `NAME-access` keeps them. From there they go to the folder of `--access`, to the Secret
/// `NAME-agents`, and to the webhooks. Tokens follow from the seed as in the chart's `access.yaml`, so an
/// installation can change between both ways.
struct ChartSecrets: Sendable {
    let name: String
    let api: KubernetesAPI
    let cluster: ClusterID
    let folder: String
    /// The node of each pod that gets a credential.
    let nodes: [(pod: String, node: NodeID)]
    /// A file with the seed, and one with the authority of `--listen-certificate`; nil: it is made here.
    let seedFile: String?
    let authorityFile: String?
    /// The ValidatingWebhookConfiguration; nil if there is none.
    let webhooks: String?

    /// Makes what is missing, and hands everything out.
    func provide() async throws {
        let stored = try await api.secret(name + "-access")
        // A tool may have emptied the Secret while this process ran.
        func kept(_ key: String, orElse make: () -> [UInt8]?) throws -> [UInt8] {
            guard let found = try stored[key] ?? read("\(folder)/\(key)") ?? make() else {
                throw LocalProblem("GnuTLS cannot make the \(key)")
            }
            return found
        }
        var own: [String: [UInt8]] = [:]
        own["seed"] = try kept("seed", orElse: Self.random)
        own["gate"] = try kept("gate", orElse: Self.random)
        let key = try kept("key", orElse: OwnCertificate.makeKey)
        let hosts = ["\(name).\(api.namespace).svc", "localhost", "127.0.0.1"]
        own["key"] = key
        own["certificate"] = try kept("certificate") { OwnCertificate.make(key: key, names: hosts) }
        own["authority"] = try kept("authority") { own["certificate"] }
        let authority = try authorityFile.map(content) ?? own["authority"] ?? []
        let seed = try seedFile.map(Self.seed) ?? String(decoding: own["seed"] ?? [], as: UTF8.self)
        own["reader"] = Array(Self.token(of: "reader", seed).utf8)
        // Nothing uses a secret that is not stored yet.
        try await api.fill(
            secret: name + "-access", with: own.filter { stored[$0.key] != $0.value })
        own["credentials.jsonl"] = try grants(seed).flatMap { $0.json() + [10] }
        try LocalFile.makeFolder(folder)
        for (file, bytes) in own where try read("\(folder)/\(file)") != bytes {
            _ = try LocalFile.replace("\(folder)/\(file)", with: bytes)
        }
        try await api.fill(secret: name + "-agents", with: credentials(seed, authority))
        guard let webhooks else { return }
        let path = "/admit/" + String(decoding: own["gate"] ?? [], as: UTF8.self)
        try await api.connect(webhooks: webhooks, to: path, trusting: authority)
    }

    private func grants(_ seed: String) throws -> [Grant] {
        let reader = ("reader", CredentialOwner(.reader, try Principal("reader")))
        let agents = try nodes.map {
            ($0.pod, CredentialOwner(.node, try Principal($0.node.text), of: cluster))
        }
        return ([reader] + agents).map { key, owner in
            Grant(owner, tokenHash: Grant.hash(of: Self.token(of: key, seed)), created: .zero)
        }
    }

    private func credentials(_ seed: String, _ authority: [UInt8]) -> [String: [UInt8]] {
        nodes.reduce(into: ["authority": authority]) { files, each in
            let token = Self.token(of: each.pod, seed)
            files[each.pod] = Array("token: \(token)\nauthority: authority\n".utf8)
        }
    }

    private static func token(of owner: String, _ seed: String) -> String {
        Credential.tokenPrefix + "\(Grant.hash(of: "token \(owner) \(seed)"))"
    }

    private static func random() -> [UInt8] {
        Array(Grant.newToken().dropFirst(Credential.tokenPrefix.count).utf8)
    }

    private static func seed(in path: String) throws -> String {
        let seed = try KubernetesAPI.line(of: path)
        if seed.utf8.count >= 32 { return seed }
        throw LocalProblem("the seed in \(path) needs at least 32 characters without a space")
    }

    private func content(_ path: String) throws -> [UInt8] {
        try LocalFile.content(of: path, max: 1 << 20)
    }

    private func read(_ path: String) throws -> [UInt8]? { try LocalFile.read(path, max: 1 << 20) }
}
