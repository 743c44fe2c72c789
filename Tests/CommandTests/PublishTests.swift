import Foundation
import MusterCommandLine
import MusterLog
import MusterModel
import MusterWire
import Testing
import muster

/// A manager can read the messages that `muster publish` writes.
@Suite(.timeLimit(.minutes(30)))
struct PublishTests {
    @Test(arguments: SceneLog.all)
    func `the examples of the publish commands write every type of fact and heartbeat`(
        log: SceneLog
    ) async throws {
        try await Scene.withFacts(log) { scene in
            try await scene.running {
                try await scene.prepare(
                    "configure", "--cluster", "workers", "--membership", "events", "--timeout",
                    "10m")
            }
            var types: Set<String> = []
            for (path, command) in Table.program.leaves
            where path.first == "publish" && path.last != "lines" {
                let example = try #require(command.examples.first, "\(path)")
                // The scene's `orders` is a Raft cluster, which takes none of these events.
                let isOfList = ["node-down", "node-ready", "node-unready"].contains(path.last)
                let cluster = isOfList ? "workers" : "orders"
                let words = Self.words(example.line).map { $0 == "orders" ? cluster : $0 }
                let run = try await scene.muster.run(words + ["-o", "json"])
                #expect(run.status == 0, "\(path): \(run.err)")
                let json = try run.json()
                types.insert(try #require(json["type"] as? String))
                let message = try await scene.input(json)
                #expect(message.event.id == json["id"] as? String)
                #expect(message.message.type.name == json["type"] as? String)
                #expect(message.message.cluster.text == cluster)
            }
            let all = MessageType.all.filter { type in
                type.isInput && type.topic != .requests
            }
            #expect(types == Set(all.map(\.name)))
        }
    }

    @Test(arguments: SceneLog.all)
    func `the options of publish node-up set the fields of the message`(log: SceneLog) async throws
    {
        try await Scene.withFacts(log) { scene in
            let store = Scene.stores[0]
            let run = try await scene.muster(
                "publish", "node-up", "--cluster", "orders", "--node", "n1", "--store", store,
                "--start", "7", "--boot", Scene.stores[4], "--role", "replica", "--engine", "e1",
                "--recovery-epoch", "2", "--address", "10.0.0.1:1", "--zone", "a",
                "--groups-version", "3", "--group-on", "id=g2,applied=9",
                "--group-on", "id=g1,seed=external,demote=true,transfer=false,learnersMax=2",
                "--event-id", "e-1", "--source", "/mine", "--correlation", "c-1", "-o", "json")
            let incoming = try await scene.input(try run.json())
            #expect(incoming.event.source == "/mine" && incoming.correlation == "c-1")
            guard case .fact(.nodeUp(let up)) = incoming.message.content else {
                Issue.record("no nodeUp: \(incoming)")
                return
            }
            #expect(up.identity.start == Incarnation(7) && up.identity.store.description == store)
            #expect(up.role == .replica && !up.blank && up.groupsVersion == 3)
            #expect(up.engine == EngineIdentity(cluster: "e1", recoveryEpoch: 2))
            #expect(up.address == "10.0.0.1:1" && up.zone == "a")
            #expect(up.groups.map(\.group.text) == ["g1", "g2"])
            #expect(up.groups[0].capabilities.seed == .external)
            #expect(up.groups[0].capabilities.learnersMax == 2)
            #expect(up.groups[0].capabilities.demote && !up.groups[0].capabilities.transfer)
            #expect(up.groups[1].applied == LogIndex(9))
        }
    }

    @Test(arguments: [["group-observed", "--term", "3"], ["group-deleted"]])
    func `a publisher can state the incarnation of a group`(words: [String]) async throws {
        try await Scene.withFacts { scene in
            let node = ["--cluster", "orders", "--node", "n1", "--store", Scene.stores[0]]
            let group = ["--group", "g1", "--incarnation", "second", "-o", "json"]
            let run = try await scene.muster.run(["publish"] + words + node + group)
            try #require(run.status == 0, "\(run.err)")
            let stated: GroupIncarnation? =
                switch try await scene.input(try run.json()).message.content {
                case .fact(.groupObserved(let report)): report.groups.first?.incarnation
                case .fact(.groupDeleted(_, _, let incarnation)): incarnation
                default: nil
                }
            #expect(stated?.text == "second")
        }
    }

    @Test(arguments: SceneLog.all)
    func `publish lines --soft writes observations to the topic heartbeats`(log: SceneLog)
        async throws
    {
        try await Scene.withFacts(log) { scene in
            let line = Scene.facts.last ?? ""
            try await scene.publish([line], "--soft")
            let counts = try await scene.counts()
            #expect(counts["events"] == "4" && counts["heartbeats"] == "1")
        }
    }

    @Test(arguments: SceneLog.all)
    func `5000 lines are published in order`(log: SceneLog) async throws {
        try await Scene.withFacts(log) { scene in
            let lines = (0..<5000).map { number in
                Scene.event(
                    "nodeReportedUp",
                    #"{"cluster":"orders","node":"n1","observer":"o","reason":"r\#(number)"}"#,
                    id: "e\(number)")
            }
            // With a byte order mark and CRLF line ends, as some editors write them.
            let text = "\u{FEFF}" + lines.joined(separator: "\r\n")
            try scene.write(text, to: "many.jsonl")
            let run = try await scene.muster("publish", "lines", "many.jsonl", "-o", "json")
            #expect(try run.json()["published"] as? Int == 5000, "\(run.err)")
            let found = try await scene.records(.events).compactMap { record -> String? in
                let json = try JSONSerialization.jsonObject(with: Data(record.value ?? []))
                return (json as? [String: Any])?["id"] as? String
            }
            #expect(found.filter { $0.hasPrefix("e") } == (0..<5000).map { "e\($0)" })
        }
    }

    /// Splits an example into words, like a shell.
    private static func words(_ line: String) -> [String] {
        var words: [String] = []
        var word = ""
        var isQuoted = false
        for character in line {
            switch character {
            case "\"": isQuoted.toggle()
            case " " where !isQuoted:
                if !word.isEmpty { words.append(word) }
                word = ""
            default: word.append(character)
            }
        }
        return words + (word.isEmpty ? [] : [word])
    }
}

extension Scene {
    /// The input at the position that a command printed, decoded as a manager does it.
    func input(_ json: [String: Any]) async throws -> InputReader.Incoming {
        let topic = try #require((json["topic"] as? String).flatMap { Topic(name: $0) })
        let partition = try #require(json["partition"] as? Int)
        let offset = try #require((json["offset"] as? String).flatMap { UInt64($0) })
        let position = Position(TopicPartition(topic, Int32(partition)), Offset(offset))
        let record = try await withLog { try await $0.readOne(position) }
        let found = try #require(record)
        return try InputReader().read(
            topic, key: found.key, headers: found.headers, value: found.value)
    }
}
