import MusterCommandLine
package import MusterFleet
package import MusterModel
import MusterViews

/// The outcome of a part, and a node for `muster why`.
package struct DemoEnd: Sendable {
    package let sentence: String
    package let look: NodeID

    package init(sentence: String, look: NodeID) {
        self.sentence = sentence
        self.look = look
    }
}

/// What happened in a part.
package struct PlayedPart: Sendable {
    let end: DemoEnd
    let start: Timestamp
    let duration: Duration
    let events: [StoryObserver.Moment]
    /// The number of acknowledged writes since the last part.
    let written: Int

    enum Progress: String, CaseIterable { case detected, decided, commanded }

    package init(
        end: DemoEnd, start: Timestamp, duration: Duration, events: [StoryObserver.Moment],
        written: Int
    ) {
        self.end = end
        self.start = start
        self.duration = duration
        self.events = events
        self.written = written
    }

    package var sentence: String {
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

extension [StoryObserver.Moment] {
    /// The issued commands, in order, each once. Muster repeats a command that the engine refuses
    /// shortly after an election.
    package var commands: [String] {
        var found: [String] = []
        for case .command(.issued(let command, _)) in map(\.event) {
            let text = "\(command.action.name) \(command.node.text)"
            if !found.contains(text) { found.append(text) }
        }
        return found
    }
}
