/// A member of a policy, as messages, options and results use it.
package struct PolicyMember: Sendable {
    /// Its name in messages; options spell it with hyphens.
    package let name: StaticString
    package let place: Place
    /// Whether a stored policy has it also with its initial value. The bytes of the journal depend on this.
    package let isAlwaysWritten: Bool
    /// The description of the member: one sentence with a full stop.
    package let meaning: StaticString

    /// The path of a value in a policy.
    package typealias Path<Value> = any WritableKeyPath<Policy, Value> & Sendable

    /// The path of the value in a policy, by the kind of value.
    package enum Place: Sendable {
        case mode(Path<Policy.Mode>)
        case choice(PolicyChoice)
        case nodes(Path<[NodeID]>)
        case count(Path<UInt32>)
        case length(Path<Duration>)
        case release(Path<String>)
    }

    fileprivate init(
        _ name: StaticString, _ place: Place, isAlwaysWritten: Bool = true, _ meaning: StaticString
    ) {
        self.name = name
        self.place = place
        self.isAlwaysWritten = isAlwaysWritten
        self.meaning = meaning
    }

    package var path: PartialKeyPath<Policy> {
        switch place {
        case .mode(let path): path
        case .choice(let choice): choice.words.path
        case .nodes(let path): path
        case .count(let path): path
        case .length(let path): path
        case .release(let path): path
        }
    }

    /// The value of the member.
    package func value(in policy: Policy) -> any Hashable & Sendable {
        switch place {
        case .mode(let path): policy[keyPath: path]
        case .choice(let choice): choice.words.value(policy)
        case .nodes(let path): policy[keyPath: path]
        case .count(let path): policy[keyPath: path]
        case .length(let path): policy[keyPath: path]
        case .release(let path): policy[keyPath: path]
        }
    }

    /// Copies the value of the member from one policy to another.
    func copy(from source: Policy, to target: inout Policy) {
        switch place {
        case .mode(let path): target[keyPath: path] = source[keyPath: path]
        case .choice(let choice): choice.words.copy(source, &target)
        case .nodes(let path): target[keyPath: path] = source[keyPath: path]
        case .count(let path): target[keyPath: path] = source[keyPath: path]
        case .length(let path): target[keyPath: path] = source[keyPath: path]
        case .release(let path): target[keyPath: path] = source[keyPath: path]
        }
    }
}

extension Policy {
    /// Every member, in the order in which messages have them.
    ///
    /// A new member goes to the end, with the release that introduces it. Its initial value must
    /// mean what Muster did before: policies without the member are read with that value, and it is
    /// not written while it has it.
    package static let members: [PolicyMember] = [
        .init("join", .mode(\.join), "The automation mode for nodes that may join."),
        .init(
            "promotion", .mode(\.promotion), "The automation mode for learners that have caught up."
        ),
        .init("removal", .mode(\.removal), "The automation mode for silent nodes."),
        .init(
            "replacement", .mode(\.replacement),
            "The automation mode for members that have lost their data, or that can only be replaced, not removed."
        ),
        .init(
            "joinPolicy", .choice(.joinPolicy(\.joinPolicy)),
            "The nodes that may join automatically: all valid ones (open), or the listed ones. A list of members is open until nodes are listed."
        ),
        .init("listed", .nodes(\.listed), "The list of nodes that may join automatically."),
        .init(
            "votersMin", .count(\.votersMin),
            "The minimum number of voters in a group for automatic removals."),
        .init(
            "votersMax", .count(\.votersMax),
            "The maximum number of voters in a group for promotions."),
        .init(
            "learnersMax", .count(\.learnersMax),
            "The maximum number of learners in a group, within the limit of its engine."),
        .init(
            "concurrentSyncsMax", .count(\.concurrentSyncsMax),
            "The maximum number of simultaneous copies in the cluster."),
        .init(
            "concurrentSyncsPerSourceMax", .count(\.concurrentSyncsPerSourceMax),
            "The maximum number of simultaneous copies from one node."),
        .init(
            "attemptsMax", .count(\.attemptsMax),
            "The number of attempts of a step before it fails permanently."
        ),
        .init(
            "heartbeatInterval", .length(\.heartbeatInterval),
            "The interval between the heartbeats of a node."),
        .init(
            "lease", .length(\.lease), "The time for which a heartbeat proves that a node is alive."
        ),
        .init(
            "trustDelay", .length(\.trustDelay),
            "The time after its return in which a node cannot be promoted or become leader."),
        .init(
            "removalDelay", .length(\.removalDelay),
            "The time for which a node has to be down before it is removed."),
        .init(
            "stabilization", .length(\.stabilization),
            "The time for which a learner must have caught up before its promotion."),
        .init(
            "catchUpTimeout", .length(\.catchUpTimeout),
            "The maximum time of a learner without progress."),
        .init(
            "observationInterval", .length(\.observationInterval),
            "The interval between observations of groups by their agents."),
        .init(
            "observationAgeMax", .length(\.observationAgeMax),
            "The maximum age of an observation in a proof."),
        .init(
            "changeLimit", .length(\.changeLimit),
            "The time limit of a command that changes members."),
        .init(
            "transferLimit", .length(\.transferLimit), "The time limit of a transfer of leadership."
        ),
        .init(
            "observeLimit", .length(\.observeLimit),
            "The time limit of an observation of a group."),
        .init(
            "startLimit", .length(\.startLimit),
            "The time limit for the start or stop of a member's server."),
        .init("copyLimit", .length(\.copyLimit), "The maximum time of a copy without progress."),
        .init(
            "backoffMin", .length(\.backoffMin),
            "The first wait after a failed attempt, which doubles with each failure."),
        .init("backoffMax", .length(\.backoffMax), "The longest wait after a failed attempt."),
        .init(
            "stallRetry", .length(\.stallRetry),
            "The time after which a stalled change is retried automatically."),
        .init(
            "replicas", .count(\.replicas), isAlwaysWritten: false,
            "The number of replicas of each group, on some of the nodes. 0: one on every node."),
        .init(
            "placement", .mode(\.placement), isAlwaysWritten: false,
            "The automation mode for moving replicas of groups to other nodes."),
        .init(
            "movesMax", .count(\.movesMax), isAlwaysWritten: false,
            "The maximum number of replicas that move to other nodes at the same time."),
        .init(
            "movesPerNodeMax", .count(\.movesPerNodeMax), isAlwaysWritten: false,
            "The maximum number of replicas that move to one node at the same time. 0: half of movesMax, at least 4."
        ),
        .init(
            "diskUseMax", .count(\.diskUseMax), isAlwaysWritten: false,
            "The percentage of a disk beyond which no move fills it, if its agent reports the space."
        ),
        .init(
            "membership", .choice(.membership(\.membership)), isAlwaysWritten: false,
            "What decides the members: the reports of Raft groups, or the lifecycle events of the nodes. Without it, the first node decides."
        ),
        .init(
            "liveness", .choice(.liveness(\.liveness)), isAlwaysWritten: false,
            "With membership from events, what shows that a node is down: an event, or also missing heartbeats. With auto, which a new list has, heartbeats count for the nodes that send them."
        ),
        .init(
            "sync", .choice(.sync(\.sync)), isAlwaysWritten: false,
            "With membership from events, whether a node gets a copy of the data before it is a member."
        ),
        .init(
            "releaseMin", .release(\.releaseMin), isAlwaysWritten: false,
            "The oldest release of the engine with which a node may join, if its agent reports one. 0: any."
        ),
    ]
}
