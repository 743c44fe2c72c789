import MusterCommandLine
import MusterModel
import MusterRuntime

// The requests that keep automation away for a while.
extension RequestCommands {
    private static let lasting = CommandOption(
        "for", value: "TIME", .duration, "the duration, at most 24h", default: "1h")

    static let hold = command(
        "hold", "protect a node from automatic changes during maintenance",
        discussion: """
            A held node is not promoted or removed, does not become leader, and does not count as \
            healthy in proofs about other nodes. Muster refuses a hold if a group would have no \
            majority of other healthy voters. A hold ends automatically. Requests to change a held \
            node need --held.

            With --until-back, exit code 0 means that the node may stop now. Muster moves its \
            leaderships away, and ends the hold when the node has been away and has caught up, at \
            the latest after --for. This needs no policy.
            """,
        examples: [
            .init("hold n3 --for 30m --reason \"new disk\"", "protect n3 for half an hour"),
            .init("hold n3 --until-back --wait", "wait until n3 may restart"),
            .init("hold n3 --dry-run", "check whether the groups work without n3"),
        ],
        options: [lasting, StopGate.untilBack, StopGate.wait, RequestOptions.protected]
    ) { call in
        guard call.flag(StopGate.untilBack.name) else {
            if call.flag(StopGate.wait.name) {
                throw CommandError.usage("--wait needs --until-back")
            }
            return try nodes(call).map { .hold(node: $0, lasting: length(call)) }
        }
        if call.flag("no-wait") {
            throw CommandError.usage("--until-back needs the answer", advice: "omit --no-wait")
        }
        return try nodes(call).map { .holdUntilBack(node: $0, lasting: length(call)) }
    }

    static let release = command(
        "release", "end the hold of a node, or use it for replicas again",
        examples: [.init("release n3 --reason done", "end the hold of n3")]
    ) { call in try nodes(call).map { .release(node: $0) } }

    static let pause = command(
        "pause", "pause the automatic changes of a cluster",
        discussion: """
            Changes in progress continue, and requests are still accepted. A pause ends \
            automatically. Removal delays then start again from zero.
            """,
        examples: [
            .init(
                "pause --for 2h --reason \"data centre move\"",
                "pause automatic changes for two hours")
        ],
        arguments: [], options: [lasting]
    ) { call in [.pause(lasting: length(call))] }

    static let resume = command(
        "resume", "resume the automatic changes of a cluster",
        examples: [.init("resume --reason \"move done\"", "resume automatic changes")],
        arguments: []
    ) { _ in [.resume] }

    private static func length(_ call: Invocation) -> Duration {
        call.duration(lasting.name) ?? Interval.lengthDefault
    }
}
