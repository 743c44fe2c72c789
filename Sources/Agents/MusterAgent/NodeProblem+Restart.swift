package import MusterModel

extension NodeProblem {
    /// The advice to restart a server that still votes. Without a permit, that could cost a majority.
    package static func adviceToRestart(_ node: NodeID, in cluster: ClusterID?) -> String {
        let permit = CommandText(
            "hold", node.text, options: ["--until-back", "--wait"], of: cluster)
        return
            "run `\(permit)`, which waits until the stop is safe and reserves it for you, and restart the server if that command succeeds"
    }
}
