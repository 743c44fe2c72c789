/// A service that is no node of a list, but brings the code that runs its node.
///
/// Only `RaftStore` refines it. So `LocalNode` can run a Raft store without linking anything of Raft.
public protocol DrivenService: ClusterService {
    /// What runs the node.
    var driver: NodeDriver { get }
}

/// Runs a node until its task is cancelled or the node has left. Only Muster's libraries make one.
public struct NodeDriver: Sendable {
    let run: @Sendable (NodeSession, MemberFeed) async throws -> Void

    /// - Parameter run: has to lock the data directory itself.
    package init(_ run: @escaping @Sendable (NodeSession, MemberFeed) async throws -> Void) {
        self.run = run
    }
}
