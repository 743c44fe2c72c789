import MusterCommandLine
import MusterModel
import MusterSimulation

/// The result of a run as it is printed.
struct SimulationView {
    let summary: Simulation.Summary
    /// The flags of the run that change what happens with a seed.
    let kinds: [String]
    let elapsed: Duration
    let commit: String
    /// The story of each failed schedule, by its seed.
    let stories: [UInt64: [String]]

    var value: ResultValue {
        // The tables of events, refusals, judges and situations are about Raft groups.
        func ofRaft(_ table: ResultValue) -> ResultValue {
            kinds.contains("lists") ? .array([]) : table
        }
        return .object([
            "schedules": .number(Int64(summary.schedules)),
            "steps": .number(Int64(summary.steps)),
            "decisions": .number(Int64(summary.decisions)),
            "voids": .number(Int64(summary.voids)),
            "simulated": .duration(summary.simulated.milliseconds),
            "elapsed": .duration(elapsed.milliseconds),
            "failed": .number(Int64(summary.failed)),
            "failures": .array(summary.failures.map(failure)),
            "stories": .array(summary.failures.flatMap(describe).map { .text($0) }),
            "faults": Self.counts(summary.coverage.faults),
            "events": ofRaft(
                Self.counts(
                    summary.coverage.events, of: WorldReach.events, WorldReach.eventsOutside)),
            "refusals": ofRaft(
                Self.counts(
                    summary.coverage.refusals, of: WorldReach.refusals, WorldReach.refusalsOutside)),
            "branches": Self.counts(summary.coverage.branches),
            "snapshots": .number(Int64(summary.coverage.snapshots)),
            "stops": .number(Int64(summary.coverage.stops)),
            "commands": Self.counts(summary.coverage.commands),
            "persons": Self.counts(summary.coverage.persons),
            "judges": ofRaft(.array(JudgeTally.Subject.allCases.map(cases))),
            "excuses": .array(JudgeTally.Subject.allCases.flatMap(excuses)),
            "met": ofRaft(.array(met)),
            "pairs": .number(Int64(summary.coverage.pairs.count)),
            "fingerprint": .text(String(summary.fingerprint, radix: 16)),
        ])
    }

    /// The command line that repeats the schedule with its remaining faults.
    private func again(_ outcome: Simulation.Outcome) -> String {
        var again = "scripts/simulate --seed \(outcome.seed)" + kinds.map { " --\($0)" }.joined()
        if let only = outcome.options.only {
            again += " --only " + (only.isEmpty ? "0" : only.map { "\($0)" }.joined(separator: ","))
        }
        return again + " --trace"
    }

    /// A description of a failure for people: the seed, the commit, the command line that repeats
    /// it, and the story.
    private func describe(_ outcome: Simulation.Outcome) -> [String] {
        [
            "", "seed \(outcome.seed): \(outcome.failure ?? "")",
            "  again: \(again(outcome))",
            "  commit: \(commit)",
            "  options: \(outcome.parameters)",
        ] + Self.shortened(stories[outcome.seed] ?? []).map { "  " + $0 }
    }

    /// Shortens a long story to its faults and its end. The beginnings of stories are similar.
    private static func shortened(_ story: [String]) -> [String] {
        let linesMax = 80
        if story.count <= linesMax { return story }
        let faults = story.dropLast(linesMax).filter { $0.contains(" fault ") }
        return faults + ["(\(story.count - linesMax - faults.count) lines before)"]
            + story.suffix(linesMax)
    }

    private func failure(_ outcome: Simulation.Outcome) -> ResultValue {
        .object([
            "seed": .id(Int64(outcome.seed)),
            "why": .text(String((outcome.failure ?? "").prefix(600))),
            "faults": .array(outcome.story.prefix(40).map { .text($0) }),
            "options": .text(outcome.parameters),
            "story": .array((stories[outcome.seed] ?? []).map { .text($0) }),
            "commit": .text(commit),
            "again": .text(again(outcome)),
        ])
    }

    private func cases(of subject: JudgeTally.Subject) -> ResultValue {
        let tally = summary.coverage.judges
        return .object([
            "subject": .text(subject.rawValue),
            "judged": .number(Int64(tally.judged(subject))),
            "excused": .number(Int64(tally.excused(subject).values.reduce(0, +))),
        ])
    }

    private func excuses(of subject: JudgeTally.Subject) -> [ResultValue] {
        let counts = summary.coverage.judges.excused(subject)
        return Excuse.allCases.compactMap { excuse in
            guard let count = counts[excuse] else { return nil }
            return .object([
                "subject": .text(subject.rawValue),
                "excuse": .text(excuse.rawValue),
                "count": .number(Int64(count)),
            ])
        }
    }

    private var met: [ResultValue] {
        WorldFault.Kind.allCases.map { fault in
            let counts = WorldSituation.allCases.map { situation in
                ResultValue.Member(
                    name: situation.rawValue,
                    value: .number(Int64(summary.coverage.count(fault, situation))))
            }
            let name = ResultValue.Member(name: "fault", value: .text(fault.rawValue))
            return ResultValue.object([name] + counts)
        }
    }

    private static func counts(_ all: [String: Int]) -> ResultValue {
        .array(
            all.sorted { $0.key < $1.key }.map { name, count in
                .object(["name": .text(name), "count": .number(Int64(count))])
            })
    }

    private static func counts(
        _ all: [String: Int], of names: [String], _ outside: [String: String]
    ) -> ResultValue {
        .array(
            names.sorted().map { name in
                .object([
                    "name": .text(name), "count": .number(Int64(all[name] ?? 0)),
                    "outside": .text(outside[name] ?? ""),
                ])
            })
    }
}
