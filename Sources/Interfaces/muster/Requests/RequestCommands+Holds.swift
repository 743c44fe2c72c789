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
            Automation leaves a held node alone, so it is not removed while it is down. A hold \
            ends automatically. Requests to change a held node need --held.

            A hold with --name ends only by that name, its id or its time.

            In a Raft cluster, a held node is not promoted, does not become leader, and does not \
            count as healthy in proofs about other nodes. Muster refuses a hold if a group would \
            have no majority of other healthy voters. To stop a node, ask for a `permit` instead.
            """,
        examples: [
            .init("hold n3 --name new-disk --for 30m", "protect n3 for half an hour"),
            .init(
                "hold n3 --dry-run", "in a Raft cluster, check whether the groups work without n3"),
        ],
        options: [
            RequestOptions.name, lasting, RequestOptions.protected, RequestOptions.riskGroup,
        ]
    ) { call in try nodes(call).map { .hold(node: $0, lasting: length(call)) } }

    static let permit = command(
        "permit", "ask whether a node may stop, and reserve that for a piece of work",
        discussion: """
            Exit code 0 means that the node may stop, any number of times, until you run `finish` \
            with the same name or --for has passed. The proof uses only reports that are newer \
            than the request, and the engine's own check must agree. This needs no policy.

            Without --name, the permit gets the id of the request as its name, and the command \
            prints it. Asking again under the same name renews the permit, and never shortens it.
            """,
        examples: [
            .init("permit n3 --name ticket-4711 --wait", "wait until n3 may stop"),
            .init("permit n3 --wait -o name", "let Muster choose the name, and print only that"),
        ],
        options: [
            RequestOptions.name, lasting, RequestOptions.wait, RequestOptions.protected,
            RequestOptions.riskGroup, RequestOptions.alreadyDown,
        ]
    ) { call in
        if call.flag("no-wait") {
            throw CommandError.usage("a permit needs the answer", advice: "omit --no-wait")
        }
        return try nodes(call).map { .permit(node: $0, lasting: length(call)) }
    }

    static let finish = command(
        "finish", "say that your work on a node is finished, and wait until it is healthy",
        discussion: """
            This ends your permit, but not at once. The node must first be seen \
            healthy, and stay so for --settle without a restart. A shutdown that systemd has \
            scheduled is waited for, too. Exit code 0 means that the permit has ended in this way.

            Only the owner of a permit can finish it. Give its --name, or its id with --permit.
            """,
        examples: [
            .init("finish n3 --name ticket-4711", "wait until n3 has been healthy for 30 seconds"),
            .init(
                "finish n3 --name kernel --reboots", "also wait until its machine has booted again"),
        ],
        options: [
            RequestOptions.name, RequestOptions.permit, RequestOptions.settle,
            RequestOptions.reboots,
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
        "release", "end the hold, the drain or another claim of a node",
        discussion: """
            With --name, this ends your claims of that name at once. --claim ends anybody's claim, \
            so make sure that the work is over.

            Without either, it ends only your own hold without a name. If you have none, it lists \
            the claims with their ids. In a list of members, a drain ends like such a hold.

            In a Raft cluster, a drain has no owner, and ends too. A permit ends only by its name \
            or its id. Muster then lets other nodes stop, so make sure that nobody is still going \
            to stop this one.
            """,
        examples: [
            .init("release n3 --name ticket-4711", "give that work up"),
            .init("release n3 --claim r-5f0c2d1e9a7b4c36", "end the claim of a colleague"),
        ],
        options: [RequestOptions.name, RequestOptions.claim, RequestOptions.permit]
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
        arguments: [], options: [RequestOptions.name, lasting]
    ) { call in [.pause(lasting: length(call))] }

    static let resume = command(
        "resume", "resume the automatic changes of a cluster",
        discussion: """
            This ends your own pause: that with the --name, or that without a name. --claim ends \
            anybody's pause.
            """,
        examples: [.init("resume --reason \"move done\"", "resume automatic changes")],
        arguments: [], options: [RequestOptions.name, RequestOptions.claim]
    ) { _ in [.resume] }

    private static func length(_ call: Invocation) -> Duration {
        call.duration(lasting.name) ?? Claim.lengthDefault
    }
}
