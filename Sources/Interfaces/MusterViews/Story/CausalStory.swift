internal import MusterFindings
package import MusterJournal
package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Answers the question: which decisions have caused the present state of a node or a group?
///
/// A removal leaves dozens of decisions in the journal. Its story has a few lines:
///
///     10:13:18  n4 was last heard
///     10:13:20  n4 counted as down; its removal was planned for 10:13:23
///     10:13:23  the removal of n4 waited 3 s: too few voters of g1 answer its leader n1; n3 was stopped
///     10:13:26  the removal of n4 began, because n4 stayed silent
///     10:13:26  n4 was removed from g1 and g2
///
/// `StoryScope` selects the events that concern the subject. `Narrator` words them, and leaves out
/// the mechanics. `Episode` keeps only what has happened since the subject was last at rest, measures
/// the waits, and folds repetitions.
///
/// Each line rests on the decisions that it names. The story reads no journal itself, and concludes
/// nothing from decisions that it was not given.
package struct CausalStory {
    /// What a story is about.
    package enum Subject: Equatable {
        case node(NodeID)
        case group(GroupID)

        /// Whether the cause or an effect of the finding lies on the subject, or holds up its change.
        /// A lost majority, too few voters and repeated elections concern all members.
        package func isConcerned(by finding: FindingView, in state: ClusterState) -> Bool {
            finding.symptoms.contains { symptom in
                switch self {
                case .node(let node):
                    symptom.nodes.contains(node)
                        || symptom.workItems.contains { Self.node(of: $0) == node }
                        || (symptom.severity == .loss
                            || [.tooFewVoters, .leaderUnstable].contains(symptom.code))
                            && symptom.groups.contains { state.groups[$0]?.has(node) == true }
                case .group(let group):
                    symptom.groups.contains(group) || symptom.reportedProblem?.group == group
                }
            }
        }

        private static func node(of work: WorkItem) -> NodeID? {
            switch work {
            case .removal(let node), .proposals(let node), .change(let node), .seat(let node, _),
                .drain(let node), .hold(let node):
                node
            case .liveness, .dispute, .move, .replicas, .placement, .request: nil
            }
        }
    }

    /// Oldest first.
    package let lines: [CausalLine]
    /// The sentence about the sources of the events behind the lines; nil if there are none.
    package let sources: String?
    /// Whether everything that the lines tell has ended.
    private let isAtRest: Bool

    /// - Parameter entries: decisions of the cluster, oldest first. They may have gaps.
    package init(of subject: Subject, in state: ClusterState, from entries: [HistoryEntry]) {
        var scope = StoryScope(subject, present: state)
        var episode = Episode()
        let list: ListStory? =
            if case .node(let node) = subject { ListStory(of: node, in: state) } else { nil }
        for entry in entries {
            scope.begin(entry)
            var happenings: [Happening] = []
            for event in entry.decision.events {
                if scope.includes(event, of: entry.decision) {
                    let narrator = Narrator(
                        decision: entry.decision, scope: scope, open: episode.open)
                    happenings += list?.happenings(event, narrator) ?? narrator.happenings(event)
                }
                scope.note(event)
            }
            episode.add(happenings, of: entry)
        }
        lines = episode.lines(endingIn: state)
        sources = StorySources(of: lines, in: entries).sentence
        isAtRest = episode.open.isEmpty && list == nil
    }

    /// Whether the story had ended before all these findings began, so that it explains none of them.
    package func hasEnded(before findings: [FindingView]) -> Bool {
        guard isAtRest, let end = lines.last?.at, !findings.isEmpty else { return false }
        return findings.allSatisfy { $0.cause.since.map { $0 > end } ?? false }
    }

    /// The lines for a terminal. Each day has a heading, so that the lines need only the time of day.
    package var text: [String] {
        var result: [String] = []
        var heading: Substring = ""
        for line in lines {
            let moment = Messages.moment(line.at)
            let day = moment.prefix { $0 != "T" }
            if day != heading { result.append("\(day) (UTC)") }
            heading = day
            let whole = "\(moment)  \(line.sentence)  [\(line.label)]"
            result.append(
                whole.replacing(/(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)\.\d+Z/) {
                    $0.1 == day ? $0.2 : $0.0
                })
        }
        return result
    }
}
