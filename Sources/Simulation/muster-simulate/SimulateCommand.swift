import MusterCommandLine

/// `simulate`: checks Muster's safety rules under simulated faults.
enum SimulateCommand {
    /// The command with its implementation.
    static func command(run: @escaping Command.Run) -> Command {
        Command(
            "simulate", "test Muster in a simulated environment with random faults",
            discussion: """
                Runs the loops of the manager and the agent on one thread with a simulated clock, \
                a simulated log and a model of Raft groups. The seed alone determines the faults \
                and their times: managers and nodes crash, pause or lose contact, appends are \
                lost, duplicated or late, disks are lost, and operators send requests. After every \
                step, the command checks the safety rules. At the end, the faults stop and the \
                state must converge.

                Schedule K of N has the seed SEED + K. The seeds of --kept, for example of earlier \
                failures, run first. The result does not depend on --jobs. The command ends with \
                exit code 1 if a schedule fails. It repeats the first three failed schedules with \
                fewer and fewer faults, and prints the command line that reproduces each failure, \
                with a list of the events in the notation of scenario scripts. A seed has the same \
                effect only with the same commit of the program. The program does not know its \
                commit; name it with --commit.

                SIGINT (Ctrl-C) and SIGTERM stop the command, which then prints the results so \
                far. The exit code is also 1 in this case if a schedule has failed. A second \
                signal ends the command immediately.
                """,
            examples: [
                .init("simulate --seed 1 --schedules 1000 --jobs 2", "run a thousand schedules"),
                .init("simulate --seed 17 --trace", "run one schedule and print every step"),
                .init(
                    "simulate --schedules 1000000 --jobs 2",
                    "run a million schedules; failures are printed immediately, the coverage at "
                        + "the end"),
            ],
            options: options,
            exitCodes: [.interrupted, .terminated], result: Command.Result(shape, layout), run: run)
    }

    private static let options = [
        CommandOption(
            "seed", value: "NUMBER", .number(0...Int64.max), "the seed of the first schedule",
            default: "1"),
        CommandOption(
            "schedules", value: "NUMBER", .number(1...1_000_000_000), "the number of schedules",
            default: "1"),
        CommandOption(
            "kept", value: "NUMBERS", .numbers(0...Int64.max),
            "more seeds, which run before the others: 3,7"),
        CommandOption(
            "jobs", value: "NUMBER", .number(1...256),
            "the number of schedules that run at the same time", default: "1"),
        CommandOption(
            "only", value: "NUMBERS", .numbers(0...1_000_000_000),
            "the numbers of the faults that may happen: 3,7; 0: no faults"),
        CommandOption(
            "commit", value: "TEXT", .text,
            "the commit of this program, which is printed with failures",
            default: "unknown"),
        CommandOption(flag: "calm", summary: "simulate no faults"),
        CommandOption(
            flag: "rough",
            summary: "use longer races and shorter deadlines, which depend on the seed"),
        CommandOption(
            flag: "placed",
            summary: "simulate clusters whose groups have replicas on some of the nodes"),
        CommandOption(
            flag: "weak",
            summary: "engines that lack some of the evidence, or whose servers vote at once"),
        CommandOption(
            flag: "stops",
            summary: "operators ask for permits all the time, and stop nodes whenever they may"),
        CommandOption(
            flag: "copies",
            summary: "the engine places streams, whose copies fill slowly, while nodes are replaced"
        ),
        CommandOption(
            flag: "disks",
            summary: "nodes start with their earlier disks, snapshots of them, or empty disks"),
        CommandOption(
            flag: "liars", summary: "a node outside of the cluster and a member report nonsense"),
        CommandOption(
            flag: "bad-nodes",
            summary:
                "as --placed, with nodes that reject replicas, are slow or full, or lose leaderships"
        ),
        CommandOption(
            flag: "lists",
            summary:
                "simulate member lists with services and operators, in place of the other modes"),
        CommandOption(
            flag: "first",
            summary: "stop at the first failure, and do not reduce its faults"),
        CommandOption(flag: "trace", summary: "print every step"),
    ]
}
