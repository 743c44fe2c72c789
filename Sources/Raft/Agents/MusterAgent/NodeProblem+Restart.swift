package import MusterModel

extension NodeProblem {
    /// The advice to restart a server that still votes. Without a permit, that could cost a majority.
    ///
    /// - Parameter options: further options of the request for the permit.
    package static func adviceToRestart(
        _ node: NodeID, in cluster: ClusterID?, options: [String] = []
    ) -> String {
        let permit = CommandText.forRepair(
            "permit", node, options: options + ["--wait"], of: cluster)
        return
            "run `\(permit)`, which waits until the stop is safe and reserves it for you, and restart the server if that command succeeds. "
            + "Afterwards run `\(CommandText.forRepair("finish", node, of: cluster))`"
    }
}
