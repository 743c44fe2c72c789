/// What a manager asks the agent of a node that has a permit or wants one. It stands in the members
/// view, so it survives lost messages and restarts.
package struct StopQuestion: Hashable, Sendable {
    /// The time of the decision that asks. It also tells one question from the next.
    package var asked: Timestamp
    /// Whether the agent has to ask the engine's own check.
    package var needsCheck: Bool

    package init(asked: Timestamp, needsCheck: Bool) {
        self.asked = asked
        self.needsCheck = needsCheck
    }
}

/// An agent's answer, in its heartbeats. The observation behind it began after the agent had read the
/// question, so no clock is needed to know that it is newer than a request.
package struct StopAnswer: Hashable, Sendable {
    /// `asked` of the question.
    package var question: Timestamp
    /// How long before the heartbeat the observation began.
    package var age = Duration.zero
    package var server: Server
    /// Differs after each start of the server; nil if unknown.
    package var serverStart: UInt64?
    package var machine = Machine()
    /// Nil if the question needs none.
    package var check: EngineCheck?

    /// Whether the node's server runs.
    package enum Server: String, CaseIterable, Hashable, Sendable {
        case running
        case stopped
        /// The agent cannot observe it.
        case unknown
    }

    /// The machine or the container of an agent.
    package struct Machine: Hashable, Sendable {
        /// Differs after each boot; nil if unknown.
        package var start: UInt64?
        /// Whether a shutdown or a reboot is scheduled.
        package var shutsDown: Bool

        package init(start: UInt64? = nil, shutsDown: Bool = false) {
            self.start = start
            self.shutsDown = shutsDown
        }
    }

    package init(to question: Timestamp, server: Server) {
        self.question = question
        self.server = server
    }
}
