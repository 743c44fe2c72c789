package import MusterModel

extension Fact: WireUnion {
    /// The event's type determines the case.
    package static let tag: StaticString? = nil
    package static let cases = JSONWords<Self>(cases: [
        .nodeUp(.zero), .nodeGroups(.zero, version: 0, .zero), .nodeStopping(.zero),
        .nodeReportedDown(.zero), .nodeReportedUp(.zero),
        .nodeLeaving(.zero, reason: ""), .groupObserved(.zero), .groupDeleted(.zero, group: .zero),
        .syncStarted(.zero, group: .zero, source: .zero),
        .synced(.zero, group: .zero, index: .zero),
        .syncFailed(.zero, group: .zero, reason: "", retryable: false), .commandSucceeded(.zero),
        .commandFailed(.zero, .zero), .commandOutcomeUnknown(.zero),
        .lifecycle(LifecycleEvent(.nodeDown, of: .zero)),
        .lifecycle(LifecycleEvent(.nodeReady, of: .zero)),
        .lifecycle(LifecycleEvent(.nodeUnready, of: .zero)),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .nodeUp, .nodeGroups, .nodeStopping, .nodeReportedDown, .nodeReportedUp, .nodeLeaving:
            try visitNode(&field)
        case .groupObserved(var report):
            try report.visit(&field)
            field.set(&self, to: .groupObserved(report))
        case .groupDeleted, .syncStarted, .synced, .syncFailed: try visitGroup(&field)
        case .commandSucceeded(var report):
            try field.kind(
                "muster.commandSucceeded.v1", &report,
                "An agent carried out a command, or found that nothing was to be done.")
            field.set(&self, to: .commandSucceeded(report))
        case .commandFailed(var report, var failure):
            try field.kind("muster.commandFailed.v1", &report, "A command had no effect.")
            try failure.visit(&field)
            field.set(&self, to: .commandFailed(report, failure))
        case .commandOutcomeUnknown(var report):
            try field.kind(
                "muster.commandOutcomeUnknown.v1", &report,
                "An agent started a command and does not know its outcome. It does not repeat the command."
            )
            field.set(&self, to: .commandOutcomeUnknown(report))
        case .lifecycle(var event):
            try event.visit(&field)
            field.set(&self, to: .lifecycle(event))
        }
    }

    private mutating func visitNode<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .nodeUp(var up):
            try field.kind(
                "muster.nodeUp.v1", &up,
                "A process of a node has started. It is the first message of each start, and is repeated with a higher groupsVersion when the service itself changes the node's groups. A group to which Muster adds the node needs no repetition. Only nodeGroups may precede it."
            )
            field.set(&self, to: .nodeUp(up))
        case .nodeGroups(var identity, var version, var listed):
            try field.kind(
                "muster.nodeGroups.v1", &identity,
                "Groups of a node that do not fit into its nodeUp message. Any number of these messages may precede it. Later ones add groups to its list."
            )
            try field("groupsVersion", &version, "The groupsVersion of the nodeUp message.")
            try listed.visit(&field)
            field.set(&self, to: .nodeGroups(identity, version: version, listed))
        case .nodeStopping(var identity):
            try field.kind("muster.nodeStopping.v1", &identity, "The node stops and will return.")
            field.set(&self, to: .nodeStopping(identity))
        case .nodeReportedDown(var opinion):
            try field.kind(
                "muster.nodeReportedDown.v1", &opinion,
                "An observer reports that a node is down. The node becomes suspect at most, and no deadline becomes shorter."
            )
            field.set(&self, to: .nodeReportedDown(opinion))
        case .nodeReportedUp(var opinion):
            try field.kind(
                "muster.nodeReportedUp.v1", &opinion,
                "An observer reports that a node is up. This sign of life starts no automation.")
            field.set(&self, to: .nodeReportedUp(opinion))
        case .nodeLeaving(var identity, var reason):
            try field.kind(
                "muster.nodeLeaving.v1", &identity, "The node asks to leave the cluster.")
            try field("reason", &reason, "The reason in its words.")
            field.set(&self, to: .nodeLeaving(identity, reason: reason))
        default: preconditionFailure("not about a node: \(self)")
        }
    }

    private mutating func visitGroup<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .groupDeleted(var identity, var group, var incarnation):
            try field.kind("muster.groupDeleted.v1", &identity, "A group and its data are deleted.")
            try field(&group)
            try field(
                "incarnation", &incarnation,
                "The incarnation that is deleted; absent: the current one.")
            field.set(&self, to: .groupDeleted(identity, group: group, incarnation: incarnation))
        case .syncStarted(var identity, var group, var source):
            try field.kind("muster.syncStarted.v1", &identity, "The copy of a group has started.")
            try field(&group)
            try field("source", &source, "The node from which it is copied.")
            field.set(&self, to: .syncStarted(identity, group: group, source: source))
        case .synced(var identity, var group, var index, var command):
            try field.kind("muster.synced.v1", &identity, "The node has the data of a group.")
            try field(&group)
            try field("index", &index, "The last entry.")
            try field("command", &command, "The command that has ordered the copy.")
            field.set(&self, to: .synced(identity, group: group, index: index, command: command))
        case .syncFailed(var identity, var group, var reason, var retryable, var command):
            try field.kind("muster.syncFailed.v1", &identity, "The copy of a group has failed.")
            try field(&group)
            try field("reason", &reason, "The reason in the agent's words.")
            try field("retryable", &retryable, "Whether another attempt may succeed.")
            try field("command", &command, "The command that has ordered the copy.")
            field.set(
                &self,
                to: .syncFailed(
                    identity, group: group, reason: reason, retryable: retryable, command: command))
        default: preconditionFailure("not about a group: \(self)")
        }
    }
}

extension Fact {
    /// The node that the fact is about, or that reports it.
    var node: NodeID {
        switch self {
        case .nodeUp(let up): up.identity.node
        case .lifecycle(let event): event.node
        case .nodeStopping(let identity), .nodeLeaving(let identity, _),
            .nodeGroups(let identity, _, _), .groupDeleted(let identity, _, _),
            .syncStarted(let identity, _, _),
            .synced(let identity, _, _, _), .syncFailed(let identity, _, _, _, _):
            identity.node
        case .nodeReportedDown(let opinion), .nodeReportedUp(let opinion): opinion.node
        case .groupObserved(let report): report.observer.node
        case .commandSucceeded(let report), .commandFailed(let report, _),
            .commandOutcomeUnknown(let report):
            report.executor.node
        }
    }
}

extension NodeOpinion: WireObject {
    package static var zero: Self { Self(node: .zero, observer: .zero, reason: "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("node", &node, "The reported node.")
        try field("observer", &observer, "The observer.")
        try field("reason", &reason, "What the observer saw, in its words.")
    }
}

extension CommandReport: WireObject {
    package static var zero: Self { Self(command: .zero, executor: .zero, detail: "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try executor.visit(&field)
        try field("command", &command, "The command.")
        try field("detail", &detail, default: "", "Details in the agent's words.")
    }
}

extension CommandFailure: WireObject {
    package static var zero: Self { Self(code: .notLeader, retryable: false, leaderHint: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("code", &code, "Why it was not carried out.")
        try field("retryable", &retryable, "Whether the same command may succeed later.")
        try field("leaderHint", &leaderHint, "For notLeader: the leader that the agent knows.")
        try field(
            "harms", &harms, default: [],
            "If the engine's own check has refused: what the command would have done.")
    }
}
