import MusterCommandLine
import MusterFleet
import MusterJournal
import MusterLog
import MusterModel
import MusterViews

/// The result of a demonstration, or the list of its parts.
struct DemoResult<Stage: DemoStory>: ResultObject {
    var log: String?
    let parts: [DemoPartView<Stage>]
    var written: Int?
    var longestGap: Duration?
    var nodes: [NodeView]?

    /// Only the list.
    init(_ parts: [DemoPart<Stage>]) {
        self.parts = parts.map { DemoPartView(part: $0, told: nil) }
    }

    /// - Parameter isKept: whether the log can be read after the demonstration.
    init(
        _ story: Stage, in log: any EventLog, isKept: Bool, _ parts: [DemoPart<Stage>],
        _ told: [DemoTold]
    ) async throws {
        self.log = isKept ? log.url : nil
        self.parts = zip(parts, told).map { DemoPartView(part: $0, told: $1) }
        (written, _) = try await story.writer.check()
        longestGap = story.writer.writes.longestGap
        let projection = try await ProjectionLoader().load(log)
        nodes = projection.reader.state(of: Stage.cluster).map { NodeView.all($0) }
    }

    static var form: ResultForm<DemoResult> {
        ResultForm([
            .init("log", "the log of the demonstration", .hidden) { $0.log },
            .init("parts", "the parts, in order", .table("parts", empty: "no parts")) { $0.parts },
            .init(
                "written", "number of acknowledged writes", title: "acknowledged writes, none lost"
            ) { $0.written },
            .init("longestGap", "the longest time between two acknowledged writes") {
                $0.longestGap
            },
            .init("nodes", "the nodes at the end, by name", .table("nodes")) { $0.nodes },
            .init("next", "commands to try", .lines) { result in
                result.log.map { log in
                    ["Try next:"] + ["log", "verify"].map { "  muster --log \(log) \($0)" }
                }
            },
        ])
    }
}

/// A part of a demonstration in its result.
struct DemoPartView<Stage: DemoStory>: ResultObject {
    let part: DemoPart<Stage>
    /// Nil for a part that was only listed.
    let told: DemoTold?

    static var form: ResultForm<DemoPartView> {
        ResultForm([
            .init("part", "the name of the part") { $0.part },
            .init("detected", "time from its start until a failure or a change was detected") {
                $0.told?.time(of: .detected)
            },
            .init("decided", "time until a change was started or a removal was cancelled") {
                $0.told?.time(of: .decided)
            },
            .init("commanded", "time until the first command was issued") {
                $0.told?.time(of: .commanded)
            },
            .init("done", "time until its end") { $0.told?.duration },
            .init("look", "the command that explains the outcome") { part in
                part.told.map { CommandText("why", $0.end.look.text, of: nil).description }
            },
            .init("sentence", "the description of the part", title: "description") {
                $0.part.sentence
            },
            .init("end", "the outcome", .hidden) { $0.told?.end.sentence },
            .init("began", "the time of its start", .hidden) { $0.told?.start },
            .init("commands", "the issued commands, each once", .hidden) {
                $0.told?.events.commands
            },
            .init("written", "number of acknowledged writes in it", .hidden) { $0.told?.written },
        ])
    }
}
