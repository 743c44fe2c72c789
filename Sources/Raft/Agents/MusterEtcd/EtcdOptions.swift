internal import Glibc
package import MusterAgent
package import MusterModel

/// How the agent of an etcd member reaches the cluster.
package struct EtcdOptions: Sendable {
    /// The client URL of the node's own server.
    package var endpoint: String
    /// The peer URL of the member, which is also the address of the node in Muster.
    package var peer: String
    /// The HTTP address for the agents of other members, if it is not one of the client URLs.
    package var advertised: String?
    /// The IP address at which the server listens; nil for the hosts of its URLs.
    package var listen: String?
    /// Client URLs of other members, for a node that is not a member yet.
    package var others: [String] = []
    /// The peer URLs of the other members, as the log has them at this moment.
    package var neighbours: @Sendable () async -> [String] = { [] }
    /// The URL of the server's metrics; nil for the client URL.
    package var metrics: String?
    /// The name of etcd's only Raft group.
    package var group = GroupID(unchecked: "etcd")
    /// The prefix of the keys that agents write to etcd.
    package var prefix = "muster/"
    package var credentials: EtcdCredentials?
    /// For `https` URLs.
    package var security = TLSFiles()
    /// The time limit of one call.
    package var limit: Duration = .seconds(2)
    /// How long a server may take to answer after its start.
    package var startLimit: Duration = .seconds(45)

    package init(endpoint: String, peer: String) {
        self.endpoint = endpoint
        self.peer = peer
    }

    /// Whether the text is a possible etcd URL: `http://HOST:PORT` or `https://HOST:PORT`.
    package static func isURL(_ text: String) -> Bool {
        HTTPPlace(text).map { $0.scheme != "tcp" } ?? false
    }

    /// Whether etcd could listen at this host: it takes IP addresses only.
    package static func isIPAddress(_ text: String) -> Bool {
        var (short, long) = (in_addr(), in6_addr())
        return inet_pton(AF_INET, text, &short) == 1 || inet_pton(AF_INET6, text, &long) == 1
    }

    /// Whether an etcd of this version adds a member while a voter is away, if the others are a
    /// majority even if the new member never starts.
    static func addsWhileVotersAreAway(_ version: String) -> Bool {
        isRelease(version, atLeast: (in35: 30, in36: 11))
    }

    /// Whether the version has a change that came with these patch releases of 3.5 and 3.6.
    static func isRelease(_ version: String, atLeast patch: (in35: Int, in36: Int)) -> Bool {
        let numbers = version.split(separator: ".").prefix(3).compactMap { part in
            Int(part.prefix { $0.isNumber })
        }
        guard numbers.count == 3 else { return false }
        switch (numbers[0], numbers[1]) {
        case (3, 5): return numbers[2] >= patch.in35
        case (3, 6): return numbers[2] >= patch.in36
        default: return (numbers[0], numbers[1]) > (3, 6)
        }
    }

    /// The capabilities of etcd before the version and the other members are known.
    static let capabilities = Capabilities(
        startsAfterAdd: true, seed: .raft, learnersMax: 1, demote: false, transfer: true,
        addNeedsAllVoters: true, configurationVersion: .readPoint)
}
