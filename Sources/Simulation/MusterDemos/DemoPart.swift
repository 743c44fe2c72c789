import MusterCommandLine
import MusterFleet
import MusterModel
import MusterViews

/// One part of a demonstration. Each part works alone, because missing machines are added first.
struct DemoPart<Stage: DemoStory>: Sendable {
    let name: String
    let sentence: String
    /// The minimum number of members at its start.
    let members: Int
    /// Whether it needs the engine's own tool.
    let usesControl: Bool
    let play: @Sendable (Stage) async throws -> DemoEnd

    init(
        _ name: String, members: Int = 3, usesControl: Bool = false, _ sentence: String,
        _ play: @escaping @Sendable (Stage) async throws -> DemoEnd
    ) {
        self.name = name
        self.sentence = sentence
        self.members = members
        self.usesControl = usesControl
        self.play = play
    }
}

extension DemoPart: ResultConvertible {
    static var resultDescription: ResultDescription {
        .init(shape: .word(Stage.parts.map(\.name)))
    }
    var resultValue: ResultValue? { .text(name) }
}

/// The outcome of a part, and a node for `muster why`.
struct DemoEnd: Sendable {
    let sentence: String
    let look: NodeID
}

/// What happened in a part.
struct DemoTold: Sendable {
    let end: DemoEnd
    let start: Timestamp
    let duration: Duration
    let events: [StoryObserver.Moment]
    /// The number of acknowledged writes since the last part.
    let written: Int

    enum Progress: String, CaseIterable { case detected, decided, commanded }

    var sentence: String {
        let times = Progress.allCases.compactMap { each in
            time(of: each).map { "\(each.rawValue) after \(StoryLine.seconds($0))" }
        }
        return "\(end.sentence): "
            + (times + ["done after \(StoryLine.seconds(duration))"]).joined(separator: ", ")
            + "; \(written) writes acknowledged, none lost. Look: "
            + CommandText("why", end.look.text, of: nil).description
    }

    /// The time from the start of the part to the first event of that kind.
    func time(of progress: Progress) -> Duration? {
        events.first { $0.at >= start && Self.progress($0.event) == progress }.map { $0.at - start }
    }

    private static func progress(_ event: Event) -> Progress? {
        switch event {
        case .node(.down), .group(.driftDetected): .detected
        case .change(.started), .removal(.cancelled): .decided
        case .command(.issued): .commanded
        default: nil
        }
    }
}
