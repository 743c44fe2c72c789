internal import MusterModel
internal import MusterWire

/// Finds the faults of the stream coordinator that RabbitMQ has no command for.
///
/// The advice calls a function of `BrokerModule`, which checks that the repair is still safe.
struct CoordinatorDiagnosis {
    let context: BrokerContext

    func problems() async -> [NodeProblem] {
        await lostMajority() + secondCoordinator() + forgottenStreams()
    }

    /// Reports a stream coordinator without a majority, if none of its missing members can return.
    private func lostMajority() async -> [NodeProblem] {
        guard let group = context.sight.ownGroups.first(where: { $0.kind == .streamCoordinator }),
            group.applied.count < Int(group.needed), group.silent.isEmpty,
            context.isReporter(among: group.applied.keys.sorted())
        else { return [] }
        let missing = group.members.filter { group.applied[$0] == nil }
        let areLost = missing.allSatisfy { node in
            if context.onNewDisks.contains(node) || !context.sight.nodes.contains(node) {
                return true
            }
            guard let record = context.roster[node] else { return false }
            return record.membership == .removed
                || record.problems.contains { $0.isOf(.coordinatorDataLost) }
        }
        let names = missing.map { "\"\($0)\"" }.joined(separator: ", ")
        // The next observation asks again.
        guard areLost, let canShrink = try? await context.client.canShrinkCoordinator(),
            let command = try? await context.client.command(
                calling: "shrink_coordinator([\(names)])")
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

    private func secondCoordinator() async -> [NodeProblem] {
        // The next observation asks again.
        guard context.sight.defects.contains(.secondCoordinator),
            let command = try? await context.client.command(calling: "unite_coordinators()")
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

    private func forgottenStreams() async -> [NodeProblem] {
        // The next observation asks again.
        guard context.sight.defects.contains(.forgottenStream),
            let command = try? await context.client.command(calling: "restore_streams()")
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
