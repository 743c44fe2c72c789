/// Selects the lines of a story that fit on one screen: the chapters, and in each of them the first
/// line about each topic.
package struct StoryOutline: Sendable {
    /// The topics of the current chapter so far.
    private var topics: Set<String> = []
    private var isPrelude = false

    package init() {}

    /// Whether the next line of the story belongs to the outline.
    package mutating func admits(_ line: StoryLine) -> Bool {
        switch line.kind {
        case .chapter, .prelude:
            (topics, isPrelude) = ([], line.kind == .prelude)
            return true
        case .event, .decision, .command, .note:
            guard let topic = line.topic, !isPrelude else { return false }
            return topics.insert(topic).inserted
        }
    }
}
