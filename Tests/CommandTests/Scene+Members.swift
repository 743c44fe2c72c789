import Foundation
import Testing

extension Scene {
    /// Runs the body with a running manager, and a cluster whose members follow from lifecycle events.
    ///
    /// - Parameter then: runs after the manager has stopped.
    static func withList(
        _ body: (Scene) async throws -> Void, then: (Scene) async throws -> Void
    ) async throws {
        try await with(.file) { scene in
            try await scene.prepare("topics", "create", "--partitions", "1")
            try await scene.running {
                try await scene.prepare(
                    "configure", "--cluster", "orders", "--membership", "events", "--timeout", "10m"
                )
                try await body(scene)
                try await scene.waitUntilDecided()
            }
            try await then(scene)
        }
    }

    static func lifecycle(_ kind: String, _ node: String, _ more: String = "") -> String {
        event(kind, #"{"cluster":"orders","node":"\#(node)"\#(more)}"#)
    }

    /// Lets nodes join the list, one after the other.
    func join(_ nodes: String...) async throws {
        try await publish(
            nodes.flatMap { [Self.lifecycle("nodeUp", $0), Self.lifecycle("synced", $0)] })
        try await waitUntilDecided()
    }

    /// The rows of `muster members` with these options.
    func members(_ words: String...) async throws -> [[String: String]] {
        let json = try await muster.runInProcess(["members", "-o", "json"] + words).json()
        return try #require(json["members"] as? [[String: String]])
    }

    /// All periods of membership.
    var periods: [[String: String]] {
        get async throws { try await members("--since", "1970-01-01T00:00:00Z") }
    }
}
