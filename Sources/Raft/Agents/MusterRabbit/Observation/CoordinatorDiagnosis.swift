internal import MusterModel
internal import MusterWire

/// Finds the faults of the stream coordinator that RabbitMQ has no command for.
///
/// The advice calls a function of `BrokerModule`, which checks that the repair is still safe.
struct CoordinatorDiagnosis {
    let probe: BrokerProbe

    var problems: [NodeProblem] { lostMajority() + secondCoordinator() + forgottenStreams() }

    /// Whether an advice has to call `BrokerModule`.
    var hasFault: Bool {
        lostMembers != nil
            || !probe.sight.defects.isDisjoint(with: [.secondCoordinator, .forgottenStream])
    }

    /// The missing members of a coordinator without a majority, if none of them can return.
    var lostMembers: [NodeID]? {
        guard let group = probe.sight.ownGroups.first(where: { $0.kind == .streamCoordinator }),
            group.applied.count < Int(group.needed), group.silent.isEmpty,
            probe.isReporter(among: group.applied.keys.sorted())
        else { return nil }
        let missing = group.members.filter { group.applied[$0] == nil }
        let onNewDisks = probe.disks.brokersOnNewDisks
        let areLost = missing.allSatisfy { node in
            if onNewDisks.contains(node) || !probe.sight.nodes.contains(node) { return true }
            guard let record = probe.roster[node] else { return false }
            return record.membership == .removed
                || record.problems.contains { $0.isOf(.coordinatorDataLost) }
        }
        return areLost ? missing : nil
    }

    private func lostMajority() -> [NodeProblem] {
        guard let names = lostMembers?.map({ "\"\($0)\"" }).joined(separator: ", "),
            let canShrink = probe.canShrinkCoordinator,
            let command = probe.command(calling: "shrink_coordinator([\(names)])")
        else { return [] }
        let lastResort =
            canShrink
            ? "otherwise run `\(command)` on its machine, and the other members continue with what they know"
            : "Muster has no other repair for this release of RabbitMQ"
        return [
            NodeProblem(
                .other, kind: "coordinatorWithoutMajority",
                "the stream coordinator has no majority, and its missing members were removed or have lost their disks",
                advice:
                    "if one of these disks still exists, start its broker with it; \(lastResort)")
        ]
    }

    private func secondCoordinator() -> [NodeProblem] {
        guard probe.sight.defects.contains(.secondCoordinator),
            let command = probe.command(calling: "unite_coordinators()")
        else { return [] }
        return [
            NodeProblem(
                .alarm, kind: "secondCoordinator",
                "the cluster has two stream coordinators, and each knows only its own streams",
                advice:
                    "run `\(command)` on its machine. That keeps this broker's coordinator, and deletes no message; "
                    + "`muster status` then has the step for the streams of the other one")
        ]
    }

    private func forgottenStreams() -> [NodeProblem] {
        guard probe.sight.defects.contains(.forgottenStream),
            let command = probe.command(calling: "restore_streams()")
        else { return [] }
        return [
            NodeProblem(
                .alarm, kind: "streamForgotten",
                "the stream coordinator has forgotten a stream, so clients cannot use that stream",
                advice:
                    "if a client was deleting it, delete it again; otherwise run `\(command)` on its machine, "
                    + "and the stream continues from its newest replica")
        ]
    }
}
