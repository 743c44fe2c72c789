/// The requests that Muster sends, each in one version.
enum KafkaRequest: CaseIterable {
    case metadata
    case saslHandshake
    case apiVersions
    case describeConfigs
    case describeLogDirs
    case saslAuthenticate
    case describeQuorum
    case describeCluster
    case addRaftVoter
    case removeRaftVoter

    var key: Int16 {
        switch self {
        case .metadata: 3
        case .saslHandshake: 17
        case .apiVersions: 18
        case .describeConfigs: 32
        case .describeLogDirs: 35
        case .saslAuthenticate: 36
        case .describeQuorum: 55
        case .describeCluster: 60
        case .addRaftVoter: 80
        case .removeRaftVoter: 81
        }
    }

    /// Kafka 3.9 and later know these versions.
    var version: Int16 {
        switch self {
        case .saslHandshake, .describeCluster: 1
        case .apiVersions, .describeLogDirs: 3
        case .metadata: 12
        case .describeConfigs: 4
        case .saslAuthenticate, .describeQuorum: 2
        case .addRaftVoter, .removeRaftVoter: 0
        }
    }

    var isFlexible: Bool { self != .saslHandshake }
}
