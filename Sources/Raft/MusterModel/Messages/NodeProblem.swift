/// Something on a node that a person should know, as its agent reports it. It ends when the agent
/// reports it no longer.
///
/// Its kind and its subjects say which problem it is. The agent also words it, because only the agent knows
/// its engine. No rule reads these words.
package struct NodeProblem: Hashable, Sendable {
    package var code: Code
    /// Nil if the agent has sent only a sentence. Rules ask `kind`.
    package var statedKind: ProblemKind?
    /// The names of what it concerns, such as nodes, queues or files. The main one comes first.
    package var subjects: [String] = []
    /// Its numbers, at the time of the report.
    package var measurements: [ProblemMeasurement] = []
    /// The group that it concerns; nil: the whole node.
    package var group: GroupID?
    /// What is wrong, as a sentence without a full stop.
    package var text: String
    /// What to do, as a part of a sentence; empty if `text` says it.
    package var advice: String
    /// When it began, by the time of the log; nil until a manager has recorded it.
    package var since: Timestamp?
    /// Whether the agent could not start the node's server because of it (rule 6.14).
    package var preventsStart = false
    /// Whether nothing is wrong yet: the text says what the removal of the node would cause.
    package var followsRemoval = false
    /// How the address has become wrong, if the command `updateAddress` would correct it; nil otherwise.
    package var addressChange: AddressChange?
    /// The running members that the node's server cannot reach, in order (rule 4.14).
    package var unreached: [NodeID] = []
    /// The other nodes whose return would end it, in order.
    package var awaited: [NodeID] = []
    /// Whether the engine accepts no writes because of it. The code `noSpace` says that by itself.
    package var blocksWrites = false
    /// Whether the server has failed only in part: it serves no clients, but the agent still sees its
    /// members of groups, which go on voting (rule 4.1).
    package var keepsVoting = false

    /// What has changed since the engine's list last led to the node's server (rule 6.16).
    package enum AddressChange: String, CaseIterable, Hashable, Sendable {
        /// The server has moved, and the list is as it was.
        case server
        /// Somebody may have changed the list.
        case list
    }

    /// What a problem means for its node, in any engine. The order is that of importance.
    package enum Code: String, CaseIterable, Hashable, Sendable {
        /// The engine has found damaged data.
        case corrupt
        /// The engine accepts no writes, because its space is used up.
        case noSpace
        /// The node's server does not run.
        case serverDown
        /// The node's server accepts connections and does not answer.
        case serverSilent
        /// The agent's settings lead to the server of another node or cluster.
        case wrongServer
        /// A certificate has expired or is not trusted.
        case certificateInvalid
        /// The server refuses the agent's user, password or certificate.
        case accessRefused
        /// The engine's list has an address at which nobody can reach the member.
        case addressWrong
        /// The version of the engine cannot work with the other members.
        case versionRefused
        /// The file system of the node's data is full or nearly full.
        case diskFull
        /// Another alarm of the engine.
        case alarm
        /// The agent cannot observe the node's servers for another reason.
        case unobserved
        /// Writes to the disk take too long.
        case diskSlow
        /// A certificate expires soon.
        case certificateExpiring
        /// The program for a command does not exist.
        case hookMissing
        /// A warning without a code of its own.
        case other

        /// Whether it affects the node now. The others will matter later, or only in some cases.
        package var isTrouble: Bool {
            switch self {
            case .corrupt, .noSpace, .serverDown, .serverSilent, .wrongServer, .certificateInvalid,
                .accessRefused, .addressWrong, .versionRefused, .diskFull, .alarm, .unobserved:
                true
            case .diskSlow, .certificateExpiring, .hookMissing, .other: false
            }
        }

        /// Whether no group can rely on the vote of the node's server (rule 4.1). A server that
        /// lacks space still votes, and so does one that only its agent cannot reach.
        package var meansServerFailure: Bool {
            switch self {
            case .corrupt, .serverDown, .serverSilent, .wrongServer, .addressWrong, .versionRefused:
                true
            case .noSpace, .certificateInvalid, .accessRefused, .diskFull, .alarm, .unobserved,
                .diskSlow, .certificateExpiring, .hookMissing, .other:
                false
            }
        }
    }

    package init(
        _ code: Code, kind: ProblemKind, about subjects: [String] = [],
        measured measurements: [ProblemMeasurement] = [], group: GroupID? = nil, _ text: String,
        advice: String = ""
    ) {
        self.init(untyped: code, group: group, text, advice: advice)
        (statedKind, self.subjects, self.measurements) = (kind, subjects, measurements)
    }

    /// A problem that has only a sentence.
    package init(
        untyped code: Code, group: GroupID? = nil, _ text: String, advice: String = "",
        since: Timestamp? = nil
    ) {
        self.code = code
        self.group = group
        self.text = text
        self.advice = advice
        self.since = since
    }

    /// What is wrong and what to do.
    package var sentence: String { advice.isEmpty ? text : "\(text); \(advice)" }

    /// The same problem as one that prevents the start of the server.
    package var preventingStart: NodeProblem {
        var problem = self
        problem.preventsStart = true
        return problem
    }

    /// The same problem in a size at which all problems of a node fit into one input.
    fileprivate var shortened: NodeProblem {
        var problem = self
        problem.statedKind = statedKind.map { ProblemKind($0.name.cut(toBytes: 100)) }
        problem.subjects = []
        var room = 600
        for subject in subjects.prefix(16) where room > 0 {
            problem.subjects.append(subject.cut(toBytes: room))
            room -= subject.utf8.count
        }
        problem.measurements = measurements.prefix(4).map {
            ProblemMeasurement($0.name.cut(toBytes: 40), $0.value)
        }
        problem.text = text.cut(toBytes: 500)
        // An advice has room for commands with the longest names.
        problem.advice = advice.cutOutsideCommands(toBytes: 2000)
        return problem
    }
}

extension [NodeProblem] {
    /// The maximum number of problems of a node.
    package static var countMax: Int { 16 }

    /// Those that do not only follow a removal.
    package var present: [NodeProblem] { filter { !$0.followsRemoval } }

    /// The most important problems, each once, with texts of a limited length.
    package var limited: [NodeProblem] {
        var found: [NodeProblem] = []
        let order = NodeProblem.Code.allCases
        for code in order where found.count < Self.countMax {
            for problem in filter({ $0.code == code }).map(\.shortened) {
                if !found.contains(where: problem.isSame) { found.append(problem) }
            }
        }
        return Array(found.prefix(Self.countMax))
    }

    /// Whether both lists have the same problems in the same words, in the same order.
    package func areSame(as others: [NodeProblem]) -> Bool {
        count == others.count
            && zip(self, others).allSatisfy {
                $0.isSame(as: $1) && $0.hasSameWording(as: $1)
            }
    }

    /// The same problems with their beginnings: that of the same problem before, or this moment.
    package func begun(at moment: Timestamp, after before: [NodeProblem]) -> [NodeProblem] {
        map { problem in
            var problem = problem
            problem.since = before.first(where: problem.isSame)?.since ?? moment
            return problem
        }
    }
}
