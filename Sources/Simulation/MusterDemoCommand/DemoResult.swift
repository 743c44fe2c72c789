import MusterCommandLine
import MusterFleet
import MusterModel
package import MusterViews

/// The result of a demonstration, or the list of its parts.
package struct DemoResult<Part: DemoPart>: ResultObject {
    var log: String?
    let parts: [DemoPartView<Part>]
    var written: Int?
    var longestGap: Duration?
    var nodes: [NodeView]?

    /// Only the list of all parts.
    init() {
        parts = Part.allCases.map { DemoPartView(part: $0, played: nil) }
    }

    /// - Parameter log: the URL of the log; nil if it cannot be read after the demonstration.
    package init(
        log: String?, _ parts: [Part], _ played: [PlayedPart], written: Int, longestGap: Duration?,
        nodes: [NodeView]?
    ) {
        self.log = log
        self.parts = zip(parts, played).map { DemoPartView(part: $0, played: $1) }
        self.written = written
        self.longestGap = longestGap
        self.nodes = nodes
    }

    package static var form: ResultForm<DemoResult> {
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
struct DemoPartView<Part: DemoPart>: ResultObject {
    let part: Part
    /// Nil for a part that was only listed.
    let played: PlayedPart?

    static var form: ResultForm<DemoPartView> {
        ResultForm([
            .init("part", "the name of the part") { PartName(part: $0.part) },
            .init("detected", "time from its start until a failure or a change was detected") {
                $0.played?.time(of: .detected)
            },
            .init("decided", "time until a change was started or a removal was cancelled") {
                $0.played?.time(of: .decided)
            },
            .init("commanded", "time until the first command was issued") {
                $0.played?.time(of: .commanded)
            },
            .init("done", "time until its end") { $0.played?.duration },
            .init("look", "the command that explains the outcome") { part in
                part.played.map { CommandText("why", $0.end.look.text, of: nil).description }
            },
            .init("sentence", "the description of the part", title: "description") {
                $0.part.sentence
            },
            .init("end", "the outcome", .hidden) { $0.played?.end.sentence },
            .init("began", "the time of its start", .hidden) { $0.played?.start },
            .init("commands", "the issued commands, each once", .hidden) {
                $0.played?.events.commands
            },
            .init("written", "number of acknowledged writes in it", .hidden) { $0.played?.written },
        ])
    }
}

/// The name of a part, whose schema lists all names.
private struct PartName<Part: DemoPart>: ResultConvertible {
    let part: Part

    static var resultDescription: ResultDescription { .init(shape: .word(Part.names)) }
    var resultValue: ResultValue? { .text(part.rawValue) }
}
