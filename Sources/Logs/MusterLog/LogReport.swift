package import MusterValues

/// The brokers and topics of a log, and the problems that Muster has found.
package struct LogReport: Sendable {
    /// The brokers, `host:port (id)`, in the order of their ids; empty for other backends.
    package var brokers: [String] = []
    /// The topics that exist, in the order of `Topic`.
    package var topics: [Detail]
    /// The problems, the most severe first, then in the order of `Topic`.
    package var findings: [Finding]

    /// One topic.
    package struct Detail: Sendable {
        package var topic: Topic
        /// The name in the log, with the prefix.
        package var name: String
        package var partitions: Int32
        /// The number of brokers that store each record; nil for backends without brokers.
        package var replication: Int?
        /// The settings that matter to Muster and can differ between topics, with the names of the
        /// backend.
        package var settings: [(name: String, value: String)]

        package init(
            _ topic: Topic, name: String, partitions: Int32, replication: Int?,
            settings: [(name: String, value: String)]
        ) {
            self.topic = topic
            self.name = name
            self.partitions = partitions
            self.replication = replication
            self.settings = settings
        }
    }

    /// A problem of a topic.
    package struct Finding: Hashable, Sendable {
        package var topic: Topic
        package var severity: Severity
        /// The current state.
        package var found: String
        /// The recommended state.
        package var wanted: String
        /// The consequence of the current state.
        package var cost: String

        package init(
            _ topic: Topic, _ severity: Severity, found: String, wanted: String, cost: String
        ) {
            self.topic = topic
            self.severity = severity
            self.found = found
            self.wanted = wanted
            self.cost = cost
        }
    }

    /// The severity of a finding.
    package enum Severity: String, Hashable, Sendable, CaseIterable {
        /// No manager starts with this log.
        case blocking
        /// Managers run, but decide nothing while it lasts.
        case suspending
        /// The topic does not exist. A manager creates it when it starts.
        case missing
        /// The topic or its settings are hidden from this user. That is no fault of the log.
        case unchecked
        /// The log works, but with a disadvantage.
        case advice
    }

    /// The findings as sentences. Topics with the same finding share one.
    package static func sentences(_ findings: [Finding]) -> [String] {
        var rest = findings
        var sentences: [String] = []
        while let first = rest.first {
            func isSame(_ other: Finding) -> Bool {
                (other.found, other.wanted, other.cost) == (first.found, first.wanted, first.cost)
            }
            let topics = rest.filter(isSame).map(\.topic.name)
            rest.removeAll(where: isSame)
            let lack =
                first.severity == .unchecked
                ? " without \(first.wanted)" : " instead of \(first.wanted)"
            sentences.append(
                topics.joined(separator: ", ") + (topics.count == 1 ? " has " : " have ")
                    + "\(first.found)\(lack): \(first.cost)")
        }
        return sentences
    }

    package init(brokers: [String] = [], topics: [Detail], findings: [Finding]) {
        self.brokers = brokers
        self.topics = topics
        self.findings = findings
    }

    /// The findings about topics that do not exist.
    package static func missing(of topics: [Detail]) -> [Finding] {
        Topic.allCases.filter { topic in !topics.contains { $0.topic == topic } }.map {
            Finding(
                $0, .missing, found: "no such topic", wanted: "the topic",
                cost: "nothing can be written to it; a manager creates it when it starts")
        }
    }
}
