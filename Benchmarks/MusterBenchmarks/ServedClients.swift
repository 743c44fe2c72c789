internal import Foundation
internal import MusterGateway
internal import MusterLog
internal import MusterModel
internal import MusterRemote
internal import MusterTools

/// Credentials for nodes at the server of a SQLite log.
struct ServedClients {
    private let url: String
    private let fingerprint: String?
    private let tokens: [CredentialOwner: String]

    /// Waits until the server has started.
    init(of path: String, clusters: [ClusterID], nodes: [NodeID]) async throws {
        let folder = AccessFolder(path + ".access")
        try await Self.wait("the server starts") { try folder.server().url != nil }
        (url, fingerprint) = (try folder.server().url ?? "", try folder.server().fingerprint)
        let holders = clusters.flatMap { cluster in nodes.map { Self.holder($0, cluster) } }
        let tokens = Dictionary(uniqueKeysWithValues: holders.map { ($0, Grant.newToken()) })
        try folder.change { all in
            all += tokens.map { Grant($0, tokenHash: Grant.hash(of: $1), created: .zero) }
        }
        self.tokens = tokens
    }

    /// The log of a node, with an open connection.
    func connect(_ node: NodeID, of cluster: ClusterID) async throws -> RemoteLog {
        var credential = Credential()
        credential.token = tokens[Self.holder(node, cluster)]
        credential.fingerprints = fingerprint.map { [$0] } ?? []
        let log = try RemoteLog(url) { credential }
        // A server that has just started does not answer yet.
        try await Self.wait("the server answers") { (try? await log.owner()) != nil }
        return log
    }

    /// Starts a client that posts a file as fast as it can, on 16 connections, whatever the answers are.
    func flood(with file: String, as node: NodeID, of cluster: ClusterID, _ log: String) throws
        -> Tool
    {
        let headers =
            "Content-Type: application/cloudevents-batch+json\n"
            + "Authorization: Bearer \(tokens[Self.holder(node, cluster)] ?? "")\n"
        try headers.write(toFile: file + ".headers", atomically: false, encoding: .utf8)
        return try Tool([
            "curl", "--no-progress-meter", "--noproxy", "*", "--parallel", "--parallel-max", "16",
            "--cacert", log + ".access/certificate.pem", "--header", "@\(file).headers",
            "--data-binary", "@" + file, "--output", "/dev/null", "--write-out",
            "%{stderr}%{http_code}\n",
            url + "/api/v1/publish#[1-10000000]",
        ])
    }

    private static func holder(_ node: NodeID, _ cluster: ClusterID) -> CredentialOwner {
        CredentialOwner(.node, Principal(unchecked: node.text), of: cluster)
    }

    static func wait(_ what: String, _ isSo: () async throws -> Bool) async throws {
        let deadline = ContinuousClock.now + .seconds(300)
        while try await !isSo() {
            if .now > deadline { throw BenchmarkFailure("it is not true that \(what)") }
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}
