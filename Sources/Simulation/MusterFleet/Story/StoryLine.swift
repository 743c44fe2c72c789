internal import MusterList
package import MusterModel
internal import MusterState
internal import MusterWire

/// One line of a story: the time, the subject and the event. Names in the texts are not escaped, so
/// a text must be escaped before it is printed.
package struct StoryLine: Sendable {
    /// The append time of the event.
    package var at: Timestamp
    /// A node, a group, or "story" for actions of the story itself; empty for the output of a program.
    package var subject: String
    package var text: String
    package var kind: Kind
    /// What the line is about, for `StoryOutline`; nil for a detail.
    package var topic: String?

    /// The part that a line has in the way from an event to a command.
    package enum Kind: String, Sendable {
        /// The story does something, and a new chapter begins.
        case chapter
        /// The same for a chapter that only prepares the others.
        case prelude
        /// A node has published a fact.
        case event
        case decision
        case command
        case note
    }

    package init(
        at: Timestamp, subject: String = "", text: String, kind: Kind = .note, topic: String? = nil
    ) {
        self.at = at
        self.subject = subject
        self.text = text
        self.kind = kind
        self.topic = topic
    }

    /// The word before the subject.
    package var label: String { kind == .note ? "" : kind.rawValue }

    /// Describes a published fact; nil for other inputs.
    init?(published message: InputMessage, at moment: Timestamp) {
        guard case .fact(let fact) = message.content, let node = message.node else { return nil }
        let type = message.type.name
        let meaning: String? =
            switch fact {
            case .nodeUp(let up): up.blank ? "it has an empty disk" : "it has data"
            case .synced(_, let group, _, _): "it has the data of \(group)"
            case .nodeStopping: "it will return"
            case .lifecycle(let event): Self.meaning(of: event)
            default: nil
            }
        self.init(
            at: moment, subject: node.text,
            text: "publishes \(type)" + (meaning.map { ": " + $0 } ?? ""), kind: .event,
            topic: meaning == nil ? nil : "\(node) \(type)")
    }

    private static func meaning(of event: LifecycleEvent) -> String? {
        switch event.kind {
        case .nodeUp: event.blank == true ? "it has an empty disk" : "it has data"
        case .synced: "it has copied the data"
        case .nodeReady: "it passes its check"
        case .nodeDown, .nodeLeaving, .syncFailed, .nodeUnready:
            event.reason.isEmpty ? nil : event.reason
        }
    }

    /// Describes an event for a person; nil for events that only matter to programs.
    package init?(_ event: Event, at moment: Timestamp, _ state: ClusterState) {
        guard let (subject, text) = Self.words(event, at: moment, state) else { return nil }
        self.init(
            at: moment, subject: subject, text: text, kind: .decision,
            topic: Self.topic(event, subject))
        switch event {
        case .command, .list(.copyOrdered), .list(.memberAdded), .list(.memberRemoved):
            kind = .command
        default: break
        }
    }

    private static func topic(_ event: Event, _ subject: String) -> String? {
        switch event {
        case .command(.issued(let command, _)):
            switch command.action {
            case .syncGroup, .addMember, .promoteMember, .removeMember:
                "\(subject) \(command.action.name)"
            default: nil
            }
        case .list(.copyOrdered(let command)), .list(.memberAdded(let command)),
            .list(.memberRemoved(let command, _)):
            "\(subject) \(command.action.name)"
        // One move stands for all that take a replica from the same node.
        case .move(.started(_, let move, _)):
            "move from \(move.oldNode?.text ?? "") \(move.newNode == nil)"
        case .change(.started): "\(subject) change"
        case .change(.stalled), .removal(.blocked): "\(subject) blocked"
        case .node(.joined), .node(.removed): "\(subject) end"
        case .removal(.scheduled): "\(subject) deadline"
        case .removal(.cancelled): "\(subject) cancelled"
        case .request(.rejected(_, let refusal, _)): "refused \(refusal.code)"
        // A stall of the machine explains why the story takes longer.
        case .cluster(.frozen), .cluster(.timeGap): "stall"
        default: nil
        }
    }

    private static func words(
        _ event: Event, at moment: Timestamp, _ state: ClusterState
    ) -> (String, String)? {
        // A story with many groups only names their moves.
        if let group = event.subject.group, let move = state.groups[group]?.move {
            guard case .move(.started) = event else { return nil }
            return (group.text, words(move))
        }
        switch event {
        case .node(.started(let up, _)):
            let store = up.blank ? "with an empty disk" : "with data"
            return (up.identity.node.text, "is up, start \(up.identity.start), \(store)")
        case .node(.stopAnnounced(let node)):
            return (node.text, "reports that it stops and will return")
        case .node(.suspected(let node, _, _)):
            return (node.text, "is suspected, because it is silent")
        case .node(.down(let node, _, _)): return (node.text, "is down")
        case .node(.returned(let node, _)): return (node.text, "is back")
        case .group(.leaderObserved(let group, let leader, let term)):
            return (group.text, "is led by \(leader) in term \(term)")
        case .cluster(.policyConfigured): return ("policy", "is set")
        case .cluster(.frozen(let silent)):
            let names = silent.map(\.text).joined(separator: ", ")
            return (state.id.text, "removals are blocked: \(names) are silent at the same time")
        case .cluster(.thawed): return (state.id.text, "removals are possible again")
        case .cluster(.timeGap(let from, let to, _)):
            return (state.id.text, "no node was heard for \(seconds(to - from)): deadlines restart")
        case .removal(.scheduled(let node, _, let due)):
            return (node.text, "will be removed in \(seconds(due - moment)) unless it returns")
        case .removal(.rescheduled(let node, let due, let why)):
            return (
                node.text,
                "its full removal delay starts again (\(why.rawValue)): \(seconds(due - moment))"
            )
        case .removal(.cancelled(let node, let why)):
            return (node.text, "its removal is cancelled (\(why.rawValue))")
        case .removal(.blocked(let node, let refusal, _)):
            return (node.text, "its removal is blocked: \(refusal.sentence)")
        case .request(.rejected(_, let refusal, _)):
            return ("request", "refused: \(refusal.sentence)")
        case .list(let event): return words(event)
        default: return changeWords(event, state)
        }
    }

    private static func words(_ event: DescribedListEvent) -> (String, String)? {
        guard let node = event.node?.text else { return nil }
        switch event {
        case .cameUp(let up): return (node, "is up at \(up.address)")
        case .wentDown: return (node, "is down")
        case .dataGained(_, .founded): return (node, "founds the list")
        case .copyOrdered(let command):
            let source = command.action.otherNode?.text ?? "a member"
            return (node, "\(command.action.name), from \(source)")
        case .memberAdded(let command), .memberRemoved(let command, _):
            let version = command.version.map { ", version \($0) of the list" } ?? ""
            return (node, "\(command.action.name)\(version)")
        default: return nil
        }
    }

    private static func words(_ move: Move) -> String {
        switch (move.oldNode, move.newNode) {
        case (let old?, let new?): "a replica moves from \(old) to \(new) (\(move.why.rawValue))"
        case (nil, let new?): "\(new) gets a replica"
        case (let old?, nil): "\(old) gives its replica up"
        case (nil, nil): "\(move.change.node) takes over the leadership"
        }
    }

    private static func changeWords(_ event: Event, _ state: ClusterState) -> (String, String)? {
        switch event {
        case .change(.started(let change, _)):
            return (
                change.node.text,
                beginning(of: change.withProgress(state.seats.of(.change(change.node))))
            )
        case .command(.issued(let command, _)):
            let group = command.group.map { " in \($0)" } ?? ""
            return (
                command.node.text,
                "\(command.action.name)\(group), sent to \(command.executor.node)"
            )
        case .step(.done(let node, let group, let name, _)):
            let place = group.map { " in \($0)" } ?? ""
            switch name {
            case .seed: return (node.text, "has the data\(place)")
            case .learner: return (node.text, "is a learner\(place)")
            case .catchUp: return (node.text, "has caught up\(place)")
            case .promote: return (node.text, "is a voter\(place)")
            case .remove: return (node.text, "is no longer a member\(place)")
            default: return nil
            }
        case .node(.joined(let node)): return (node.text, "has joined")
        case .node(.removed(let node, _, let reason)):
            return (node.text, "is removed (\(reason.rawValue))")
        case .change(.stalled(let node, let refusal, _)):
            return (node.text, "its change is stalled: \(refusal.sentence)")
        default: return nil
        }
    }

    private static func beginning(of change: ChangeView) -> String {
        let (what, before) =
            switch change.kind {
            case .join: ("starts to join", "")
            case .remove, .leave: ("its removal starts", "from ")
            case .replace: ("its replacement starts", "in ")
            case .promote: ("its promotion starts", "in ")
            case .demote: ("its demotion starts", "in ")
            case .transfer: ("is becoming the leader", "of ")
            }
        // The node is in no group.
        if change.steps.isEmpty { return what }
        return "\(what) \(before)\(change.steps.keys.map(\.text).joined(separator: " "))"
    }

    /// Formats a duration in seconds: `2.9 s`.
    package static func seconds(_ duration: Duration) -> String {
        let tenths = duration.milliseconds / 100
        return "\(tenths / 10).\(abs(tenths % 10)) s"
    }
}
