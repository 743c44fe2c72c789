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

            With --until-back or --until-finished, you ask for a permit to stop the node. Exit code \
            0 means that the node may stop, now or at any time until the permit ends. The proof uses \
            only reports that are newer than the request, and the engine's own check must agree. \
            Muster moves the node's leaderships away. This needs no policy.

            A permit --until-back is for one stop, and ends when the node has caught up after it. \
            If your work may restart the node more than once, use --until-finished, and end \
            it with the command finish. Both expire after --for.
            """,
        examples: [
            .init("hold n3 --for 30m --reason \"new disk\"", "protect n3 for half an hour"),
            .init("hold n3 --until-back --wait", "wait until n3 may restart"),
            .init("hold n3 --until-finished --wait", "the same for work with several restarts"),
            .init("hold n3 --dry-run", "check whether the groups work without n3"),
        ],
        options: [
            lasting, RequestOptions.untilBack, RequestOptions.untilFinished,
            RequestOptions.wait,
            RequestOptions.protected, RequestOptions.riskGroup, RequestOptions.alreadyDown,
        ]
    ) { call in
        let endings = [
            RequestOptions.untilBack.name, RequestOptions.untilFinished.name,
        ].filter(call.flag)
        guard let ending = endings.first else {
            for option in [RequestOptions.wait, RequestOptions.alreadyDown]
            where call.flag(option.name) {
                throw CommandError.usage("--\(option.name) needs --until-back or --until-finished")
            }
            return try nodes(call).map { .hold(node: $0, lasting: length(call)) }
        }
        if endings.count > 1 {
            throw CommandError.usage("--until-back and --until-finished exclude each other")
        }
        if call.flag("no-wait") {
            throw CommandError.usage("--\(ending) needs the answer", advice: "omit --no-wait")
        }
        return try nodes(call).map {
            ending == RequestOptions.untilBack.name
                ? .holdUntilBack(node: $0, lasting: length(call))
                : .holdUntilFinished(node: $0, lasting: length(call))
        }
    }

    static let finish = command(
        "finish", "say that your work on a node is finished, and wait until it is healthy",
        discussion: """
            This ends the permit that you got with hold, but not at once. The node must first be seen \
            healthy, and stay so for --settle without a restart. A shutdown that systemd has \
            scheduled is waited for, too. Exit code 0 means that the permit has ended in this way.

            Only the owner of a permit can finish it. If you have several permits of the node, name \
            one with --permit. Its id is the id of the request that got it.
            """,
        examples: [
            .init("finish n3", "wait until n3 has been healthy for 30 seconds"),
            .init("finish n3 --reboots", "also wait until its machine has booted again"),
        ],
        options: [
            RequestOptions.permit, RequestOptions.settle, RequestOptions.reboots,
            CommandOption(
                "timeout", value: "TIME", .duration, "the maximum waiting time", default: "1h"),
        ]
    ) { call in
        let settling = try RequestOptions.settling(call)
        return try nodes(call).map {
            .finish(node: $0, settling: settling, needsBoot: call.flag(RequestOptions.reboots.name))
        }
    }

    static let release = command(
        "release", "end the hold and the permits of a node, or use it for replicas again",
        discussion: """
            Without --permit, this ends the hold and the drain of the node, and your own permits. If \
            there are none of these, it ends the permits of other people. Muster then lets other nodes \
            stop, so make sure that nobody is still going to stop this one. If you may mean a hold or \
            a permit that has already ended, the command refuses, and asks for --permit.
            """,
        examples: [
            .init("release n3 --reason done", "end the hold of n3, and your permits for it"),
            .init("release n3 --permit r-5f0c2d1e9a7b4c36", "end only this permit"),
        ],
        options: [RequestOptions.permit]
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
