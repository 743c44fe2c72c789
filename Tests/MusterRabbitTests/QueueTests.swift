import MusterAgent
import MusterModel
import MusterRabbit
import Testing

struct QueueTests {
    // MARK: Names

    @Test(arguments: [
        (host: "/", queue: "orders", group: "orders"), ("/", "a/b", "a%2Fb"),
        ("/", "a:b", ":a:b"), ("/", "", ":"), ("eu", "a:b", "eu:a:b"), ("e:u", "b", "e%3Au:b"),
        ("", "b", "%:b"), ("/", "\n%0A", "%0A%250A"),
    ])
    func `a queue has a group name that a person recognizes`(
        _ host: String, _ queue: String, _ group: String
    ) {
        #expect(QueueName(host: host, queue: queue).group.text == group)
    }

    @Test func `different queues have different groups`() {
        let long = String(repeating: "очередь", count: 40)
        let names = ["", "/", ":", "a", "a:", ":a", "a:a", "a/a", "a%3Aa", long, long + "1"]
        var groups: [GroupID: QueueName] = [:]
        for host in names {
            for queue in names {
                let name = QueueName(host: host, queue: queue)
                #expect(groups.updateValue(name, forKey: name.group) == nil, "\(name)")
                #expect(name.group.text.utf8.count <= 255)
            }
        }
    }

    // MARK: The brokers

    @Test(arguments: [
        (running: 3, of: 3, keeps: true), (2, 3, false), (4, 5, true), (3, 5, false), (2, 2, false),
        (1, 1, true),
    ])
    func `a broker is needed if the metadata has no majority without it`(
        _ running: Int, _ count: Int, _ keeps: Bool
    ) throws {
        let names = (1...count).map { ErlangTerm.text("r\($0)@a") }
        let nothing = ErlangTerm.list([])
        let sight = try BrokerSight(
            .tuple([
                .atom("false"), .atom("true"), .text("disk"), .text("cluster"), .list(names),
                .list(Array(names[1..<running])), nothing, nothing, nothing, nothing,
                .atom("false"), nothing, nothing, nothing, nothing, .atom("undefined"),
            ]))
        let own = NodeID(unchecked: "r1@a")
        #expect(sight.keepsMajority(without: own, seenBy: own) == keeps)
    }

    // MARK: Answers

    private static func change(_ action: Command.Action) throws -> QueueChange {
        let identity = NodeIdentity(
            node: NodeID(unchecked: "r1@a"), store: StoreID(high: 1, low: 1), start: Incarnation(1))
        let require = Command.Require(
            leader: identity.node, term: Term(3),
            version: ConfigurationVersion(term: Term(3), index: LogIndex(9)),
            activeAfterMin: 2)
        let command = Command(
            action: action, group: GroupID(unchecked: "q"), node: NodeID(unchecked: "r2@a"),
            store: StoreID(high: 2, low: 2), executor: identity, require: require, notAfter: .zero,
            attempt: 1)
        return try #require(QueueChange(command, of: QueueName(host: "/", queue: "q"), require))
    }

    @Test func `an answer without effect may be repeated, and an unclear one is unknown`() throws {
        let change = try Self.change(.removeMember)
        func outcome(_ answer: ErlangTerm) -> CommandOutcome { change.outcome(of: answer) { nil } }
        for name in ["ok", "not_member"] {
            guard case .succeeded = outcome(.atom(name)) else { Issue.record("\(name)"); continue }
        }
        for (name, isRetryable) in [
            ("unmet", true), ("cluster_change_not_permitted", true), ("node_not_running", true),
            ("last_node", false), ("not_found", false),
        ] {
            guard case .failed(let failure, _) = outcome(.atom(name)) else {
                Issue.record("\(name)")
                continue
            }
            #expect(failure.retryable == isRetryable, "\(name)")
        }
        for answer in [ErlangTerm.atom("timeout"), .text("{'EXIT',killed}"), .list([])] {
            guard case .unknown = outcome(answer) else { Issue.record("\(answer)"); continue }
        }
    }
}
