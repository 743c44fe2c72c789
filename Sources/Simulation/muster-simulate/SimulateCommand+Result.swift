import MusterCommandLine

// The result of a run of the simulator, and how it is printed.

extension SimulateCommand {
    static let shape: ResultShape = .object([
        .init("schedules", .number, "number of completed schedules"),
        .init("steps", .number, "number of simulated steps"),
        .init("decisions", .number, "number of accepted decisions"),
        .init("voids", .number, "number of decisions that lost a race"),
        .init("simulated", .duration, "the simulated time of all schedules"),
        .init("elapsed", .duration, "the duration of the command"),
        .init("failed", .number, "number of failed schedules"),
        .init(
            "failures", .array(failure),
            "the first failures, by seed, each with a command line that reproduces it"
        ),
        .init("faults", .array(count), "the simulated faults, by kind"),
        .init("events", .array(reach), "the events of all decisions, by kind"),
        .init("refusals", .array(reach), "the refusals, by code"),
        .init(
            "branches", .array(count),
            "the branches of the decision rules that events show, with their reasons"),
        .init(
            "snapshots", .number,
            "number of snapshots that members received after their log was truncated"),
        .init("stops", .number, "number of stops of nodes by operators with a permit"),
        .init("stories", .array(.text), "the failed schedules as text"),
        .init("commands", .array(count), "the executed commands, by action"),
        .init(
            "persons", .array(count),
            "the schedules that ended in a state that needs an operator, by reason"),
        .init("judges", .array(cases), "the checked cases, by subject"),
        .init("excuses", .array(excuse), "the excused cases, by subject and excuse"),
        .init("met", .array(met), "the faults, by kind and by situation"),
        .init(
            "pairs", .number,
            "number of different pairs of a fault and an event that was decided during it"),
        .init(
            "fingerprint", .text,
            "a hash of all journals; it stays the same as long as no decision changes"),
    ])

    private static let failure: ResultShape = .object([
        .init("seed", .id, "the seed of the schedule"),
        .init("why", .text, "the violated rule and the time of the violation"),
        .init("faults", .array(.text), "the simulated faults, with their numbers"),
        .init("options", .text, "the settings of the schedule, which follow from its seed"),
        .init("story", .array(.text), "the events, in the notation of scenario scripts"),
        .init(
            "commit", .text,
            "the commit of the program; a seed has the same effect only with this commit"),
        .init("again", .text, "the command line that reproduces the failure"),
    ])

    private static let cases: ResultShape = .object([
        .init("subject", .text, "the kind of case"),
        .init("judged", .number, "number of cases that passed or failed without an excuse"),
        .init("excused", .number, "number of cases that passed only by an excuse"),
    ])

    private static let excuse: ResultShape = .object([
        .init("subject", .text, "the kind of case"),
        .init("excuse", .text, "the reason why Muster is not held responsible"),
        .init("count", .number, "the number of cases"),
    ])

    /// The possible situations at the time of a fault, with the names of the simulator.
    private static let situations = [
        "quiet", "joining", "copying", "catchingUp", "promoting", "removing", "replacing",
        "transferring", "inDoubt", "removalDue", "takingOver",
    ]

    private static let met: ResultShape = .object(
        [ResultShape.Field("fault", .text, "the kind of fault")]
            + situations.map {
                ResultShape.Field($0, .number, "number of these faults in this situation")
            })

    private static let count: ResultShape = .object([
        .init("name", .text, "the name"),
        .init("count", .number, "the number of times"),
    ])

    private static let reach: ResultShape = .object([
        .init("name", .text, "the name"),
        .init("count", .number, "the number of times"),
        .init("outside", .text, "the reason why no schedule can reach it; empty if some can"),
    ])

    static let layout = ResultLayout([
        .facts(
            columns([
                "schedules", "steps", "decisions", "voids", "simulated", "elapsed", "pairs",
                "snapshots", "stops", "fingerprint", "failed",
            ])),
        .table(title: "faults", rows: "faults", columns: counts("fault"), empty: "no faults"),
        .table(title: "events", rows: "events", columns: reach("event"), empty: "no events"),
        .table(
            title: "refusals", rows: "refusals", columns: reach("refusal"), empty: "no refusals"),
        .table(
            title: "branches of the decision rules", rows: "branches",
            columns: counts("branch"), empty: "no branches"),
        .table(
            title: "commands", rows: "commands", columns: counts("command"), empty: "no commands"),
        .table(
            title: "states that need an operator", rows: "persons",
            columns: counts("reason", of: "schedules"), empty: "no such states"),
        .table(
            title: "faults by situation", rows: "met", columns: columns(["fault"] + situations),
            empty: "no faults"),
        .table(
            title: "judges", rows: "judges", columns: columns(["subject", "judged", "excused"]),
            empty: "no judges"),
        .table(
            title: "excuses", rows: "excuses", columns: columns(["subject", "excuse", "count"]),
            empty: "no excuses"),
        .table(
            title: "failures", rows: "failures",
            columns: [.init("seed", "seed"), .init("why", "why")], empty: "no failures"),
        .lines("stories"),
    ])

    /// Creates columns whose titles are the names of their members.
    private static func columns(_ names: [String]) -> [ResultLayout.Column] {
        names.map { .init($0, ResultPath([$0])) }
    }

    private static func counts(
        _ title: String, of counted: String = "times"
    ) -> [ResultLayout.Column] {
        [.init(title, "name"), .init(counted, "count")]
    }

    private static func reach(_ title: String) -> [ResultLayout.Column] {
        counts(title) + [.init("reason if unreachable", "outside")]
    }
}
