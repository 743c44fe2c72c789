import Foundation
import MusterTesting
import Testing

/// What `status` says of agents that run, but cannot announce their nodes.
@Suite(.timeLimit(.minutes(30)))
struct UnannouncedAgentTests {
    private static let advice = "correct --etcd of this agent"

    private func report(of identity: String, cluster: String = "orders") -> String {
        Scene.event(
            "groupObserved",
            #"{"cluster":"\#(cluster)",\#(identity),"groups":[],"problems":["#
                + #"{"code":"wrongServer","text":"another server","advice":"\#(Self.advice)"}]}"#)
    }

    @Test func `the reason replaces the advice to start the agent, until the announcement`()
        async throws
    {
        try await Scene.withManager { scene in
            try await scene.publish([
                Scene.event("groupObserved", Scene.report([1, 2, 3, 4], index: 8))
            ])
            try await eventually("n4 is a member without an agent") {
                try await scene.muster("status").out.contains("start its agent")
            }
            try await scene.publish([report(of: Scene.identity(4))])
            let status = try await scene.muster("status")
            #expect(status.status == 3 && status.out.contains(Self.advice), "\(status.out)")
            #expect(!status.out.contains("start its agent"), "\(status.out)")
            try await scene.publish([Scene.nodeUp(4)])
            try await eventually("the announcement ends the problem") {
                try await !scene.muster("status").out.contains("cannot announce")
            }
        }
    }

    @Test func `a new disk of a known node is reported, and nothing is decided`() async throws {
        try await Scene.withManager { scene in
            let disk = #""node":"n2","store":"\#(Scene.stores[8])","start":"1""#
            try await scene.publish([report(of: disk)])
            try await scene.waitUntilDecided()
            let status = try await scene.muster("status").out
            #expect(status.contains("n2 runs, but cannot announce its new disk"), "\(status)")
            let node = try await scene.muster("node", "n2", "-o", "json").out
            #expect(!node.contains(Scene.stores[8]) && !node.contains(Self.advice), "\(node)")
        }
    }

    @Test func `a cluster without any decision is named, while the report is recent`() async throws
    {
        try await Scene.with(.file) { scene in
            try await scene.prepare("topics", "create", "--partitions", "2")
            try await scene.running {
                try await scene.publish([report(of: Scene.identity(1), cluster: "kv")])
                let status = try await scene.muster("status")
                #expect(
                    status.status == 3 && status.out.contains("n1 in cluster kv"), "\(status.out)")
                let named = try await scene.muster("status", "--cluster", "kv")
                #expect(named.status == 3 && named.out.contains(Self.advice), "\(named.err)")
                let other = try await scene.muster("status", "--cluster", "vk")
                #expect(other.status != 3 && other.err.contains("vk"), "\(other.out)")
            }
            try scene.sqlite("UPDATE records SET time = time - 600000 WHERE topic = 'events'")
            #expect(try await !scene.muster("status").out.contains(Self.advice))
        }
    }
}
