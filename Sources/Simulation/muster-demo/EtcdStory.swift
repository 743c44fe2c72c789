import MusterAgent
import MusterDemoCommand
import MusterEtcd
import MusterFleet
import MusterLog
import MusterModel

/// The story of `muster demo etcd`.
struct EtcdStory: OneGroupStory {
    static let cluster = ClusterID(unchecked: "kv")
    static let group = GroupID(unchecked: "etcd")
    let observer: StoryObserver
    let servers: EtcdServers
    let writer: any DemoWriter
    let client = EtcdClient(limit: .seconds(2))

    /// The commands by which a new machine joins.
    static let joining = ["addMember", "startMember", "promoteMember"]

    init(log: any EventLog, servers: EtcdServers, tell: @escaping @Sendable (StoryLine) -> Void) {
        self.servers = servers
        observer = Self.observer(in: log, tell: tell)
        writer = EtcdWriter { servers.clients }
    }

    func play(_ part: EtcdPart) async throws -> DemoEnd {
        switch part {
        case .form: try await form()
        case .join: try await join()
        case .restart: try await restart()
        case .return: try await returnInTime()
        case .lose: try await lose()
        case .leader: try await removeLeader()
        case .replace: try await replace()
        case .manager: try await killManager()
        case .agent: try await killAgent()
        case .two: try await loseTwo()
        case .drift: try await drift()
        case .silence: try await silence()
        }
    }
}
