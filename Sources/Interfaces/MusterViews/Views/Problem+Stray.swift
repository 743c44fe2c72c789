internal import MusterCore
internal import MusterModel
internal import MusterState

extension Problem {
    /// The servers that lead a separate group (rule 2.8), with their repair.
    ///
    /// - Parameters:
    ///   - cluster: the cluster that commands have to name; nil: none.
    ///   - advice: the requests that help if the separate group of a node is the right one.
    static func strays(
        in state: ClusterState, _ evidence: Evidence, _ cluster: ClusterID?,
        _ advice: (NodeID) -> [Advice]
    ) -> [Problem] {
        state.nodes.flatMap { node, known -> [Problem] in
            if known.strays.isEmpty { return [] }
            let disk = DiskAdvice(node: node, state: state, evidence: evidence)
            let repair =
                "; if that group is a mistake, "
                + disk.sentence(
                    then: ", and found no new cluster there: Muster then treats it as a new node")
            let mayBeEmptied = disk.mayBeEmptied
            return known.strays.map { stray in
                let help = Messages.help(advice(node), in: cluster)
                let byItself =
                    state.isOutsider(node, to: stray.group)
                    ? "; \(node.text) is no member of the group, so Muster accepts its view only when a member names "
                        + "it as the leader" + help
                    : "; after a forced recovery, Muster accepts it as soon as the earlier voters "
                        + "have no leader"
                let takeover = state.mayHaveEvolved(into: stray, of: node) ? byItself : help
                var problem = Problem(
                    cluster: state.id,
                    sentence: Messages.sentence(stray.refusal(of: node)) + takeover + repair)
                if mayBeEmptied { problem.handwork = [.emptyDisk(node)] }
                return problem
            }
        }
    }
}
