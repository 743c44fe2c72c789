import MusterCommandLine
import MusterGateway
import MusterJournal
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRemote
import MusterRuntime
import MusterViews

/// The commands `token`: the credentials of a served log.
enum TokenCommands {
    static let command = Command(
        "token", "create, list and revoke the credentials for --serve-log",
        commands: [create, list, revoke, rotateKey])

    private static let grants = Command.Result.list(
        "credentials", of: CredentialRow.self, "the credentials, the oldest first", name: "id",
        empty: "no credentials")

    private static let create = Command(
        "create", "create a credential and print its file",
        discussion: """
            Run it on the machine that serves the log. The output is the file for --credential. It \
            has the token, which the server keeps only as a hash, and the fingerprint of the \
            server's own certificate.
            """,
        examples: [
            .init("token create --cluster orders --node e1", "create the credential of a node"),
            .init("token create --operator alice", "let a person read and request changes"),
        ],
        options: [
            role(.node, "for this node: it publishes as itself, and reads its commands"),
            role(.observer, "for an observer: it reports the nodes of its cluster as up or down"),
            role(
                .machine,
                "for the machine of this node: it reads the log, and asks only for that node's permits"
            ),
            role(.reader, "for somebody who reads everything"),
            role(.operator, "for somebody who reads everything, and requests changes"),
            CommonOptions.cluster,
            CommandOption(
                "certificate-name", value: "NAME", .text,
                "in place of a token, accept certificates of --listen-authority with this common name"
            ),
            LogServer.access,
        ], exitCodes: [.notFound, .conflict, .notPermitted]
    ) { call in
        let owner = try await owner(call)
        let folder = try folder(call)
        let now = Timestamp(milliseconds: call.context.now())
        let (name, token) = (call.text("certificate-name"), Grant.newToken())
        let grant =
            name.map { Grant(owner, certificateName: $0, created: now) }
            ?? Grant(owner, tokenHash: Grant.hash(of: token), created: now)
        try LogServer.using {
            let (url, fingerprint) = try folder.server()
            let next = try folder.nextFingerprint()
            try folder.change { try add(grant, to: &$0) }
            var lines: [EscapedText] = [
                "# Muster: the credential \(grant.id) of the \(owner.description)",
                "# Use it with --log \(url ?? "https://HOST:PORT") --credential THIS-FILE",
            ]
            lines +=
                name == nil ? ["token: \(token)"] : ["certificate: client.pem", "key: client.key"]
            if let fingerprint {
                lines += [fingerprint, next].compactMap { $0 }.map { "fingerprint: \($0)" }
            }
            try call.output.print(EscapedText.joined(lines, by: "\n"))
        }
        return .ok
    }

    private static let list = Command(
        "list", "list the credentials",
        discussion:
            "If the log can be read, the list marks the credentials of nodes that were removed.",
        examples: [.init("token list", "list all credentials")],
        options: [LogServer.access], exitCodes: [.notFound, .notPermitted], result: grants
    ) { call in
        let all = try LogServer.using { try folder(call).grants() }
        try call.show(list: await CredentialRow.rows(of: all, call))
        return .ok
    }

    private static let revoke = Command(
        "revoke", "revoke credentials at once, also for clients that are connected",
        discussion: "A user of --tokens stays valid until you remove the line from that file.",
        examples: [.init("token revoke e1", "revoke all credentials of e1")],
        arguments: [
            CommandArgument("CREDENTIAL", .text, "the id of a credential, or its holder's name")
        ],
        options: [LogServer.access], exitCodes: [.notFound, .conflict, .notPermitted],
        result: grants
    ) { call in
        let word = call.argument("CREDENTIAL") ?? ""
        let revoked = try LogServer.using { try folder(call).change { try take(word, from: &$0) } }
        try call.show(list: revoked.map { CredentialRow(grant: $0) })
        return .ok
    }

    private static let rotateKey = Command(
        "rotate-key", "change the server's own key without an outage",
        discussion: """
            The first call makes the next key, and prints a line with its fingerprint. Add that \
            line to every credential file. Then --finish lets the server use the key. Neither the \
            server nor its clients need a restart.
            """,
        examples: [
            .init("token rotate-key", "make the next key, and print its fingerprint"),
            .init("token rotate-key --finish", "use that key, and delete the present one"),
        ],
        options: [
            CommandOption(flag: "finish", summary: "use the next key from now on"),
            LogServer.access,
        ], exitCodes: [.notFound, .conflict, .notPermitted]
    ) { call in
        let folder = try folder(call)
        guard try LogServer.using({ try folder.server().fingerprint }) != nil else {
            throw CommandError(
                .conflict, "the server does not use a key of its own",
                advice: "replace the files of --listen-certificate and --listen-key instead")
        }
        let fingerprint = try LogServer.using {
            try call.flag("finish") ? folder.useNextKey() : folder.prepareNextKey()
        }
        guard let fingerprint else {
            throw CommandError(
                .notFound, "there is no next key", advice: "run `muster token rotate-key` first")
        }
        // The line is appended to files, whose last line may have no end.
        try call.output.print("")
        try call.output.print("fingerprint: \(fingerprint)")
        return .ok
    }

    private static func role(_ role: CredentialOwner.Role, _ summary: String) -> CommandOption {
        CommandOption(role.rawValue, value: "NAME", .text, summary)
    }

    private static func owner(_ call: Invocation) async throws -> CredentialOwner {
        let roles = CredentialOwner.Role.allCases.filter { call.text($0.rawValue) != nil }
        guard roles.count == 1, let name: Principal = try call.name(option: roles[0].rawValue)
        else {
            throw CommandError.usage(
                "give one of --node, --machine, --observer, --reader and --operator")
        }
        if roles[0].isOfCluster {
            return CredentialOwner(roles[0], name, of: try await cluster(call))
        }
        if case .line = call.configuration[CommonOptions.cluster.name].origin {
            throw CommandError.usage(
                "readers and operators are not limited to a cluster", advice: "omit --cluster")
        }
        return CredentialOwner(roles[0], name)
    }

    private static func cluster(_ call: Invocation) async throws -> ClusterID {
        if let named: ClusterID = try call.name(option: CommonOptions.cluster.name) { return named }
        let known = try await call.withLog(for: .read) {
            try await ProjectionLoader().load($0).clusters.filter(\.isKept)
        }
        guard known.count == 1 else {
            throw CommandError.usage("--cluster is missing", advice: "name the cluster")
        }
        return known[0].id
    }

    /// A typing error must not create credentials that no server knows.
    private static func folder(_ call: Invocation) throws -> AccessFolder {
        let folder = try LogServer.folder(call)
        guard folder.exists else {
            throw CommandError(
                .notFound, "there is no folder \(folder.path) with credentials",
                advice: "start the manager with --serve-log first, or name its --log or --access")
        }
        return folder
    }

    private static func add(_ grant: Grant, to all: inout [Grant]) throws(CommandError) {
        if let name = grant.certificateName {
            if name.isEmpty { throw .usage("--certificate-name is empty") }
            if let other = all.first(where: { $0.certificateName == name }) {
                throw CommandError(
                    .conflict, "the \(other.owner.description) has this certificate name",
                    advice: "run `muster token revoke \(other.id)` first")
            }
        }
        all.append(grant)
    }

    /// No message repeats the word, because somebody may give the token itself.
    private static func take(_ word: String, from all: inout [Grant]) throws(CommandError)
        -> [Grant]
    {
        let found = all.filter { $0.id == word || $0.owner.name.text == word }
        let advice: EscapedText = "give an id of `muster token list`"
        guard let first = found.first else {
            throw CommandError(.notFound, "no credential has this id or name", advice: advice)
        }
        guard found.allSatisfy({ $0.owner == first.owner }) else {
            throw CommandError(
                .conflict, "several clusters or roles have this name", advice: advice)
        }
        all.removeAll(where: found.contains)
        return found
    }
}
