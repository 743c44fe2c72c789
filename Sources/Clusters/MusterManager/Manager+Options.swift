import MusterRuntime

extension Manager {
    /// How an embedded manager runs.
    ///
    /// ```swift
    /// var options = Manager.Options()
    /// options.logSink = { line in logger.info("\(line)") }
    /// let manager = try await Manager(log: "kafka://broker:9092/muster", options: options)
    /// ```
    public struct Options: Sendable {
        /// The number of partitions of a new log, from 1 to 1,024; nil: 12 on Kafka, and 4 elsewhere.
        public var partitions: Int?
        /// How many brokers store each record of a new log; nil: three if there are so many.
        public var replication: Int?
        /// The managers of one group divide the partitions among themselves.
        public var group = "muster"
        /// Whether a policy may have a removal delay below a minute. This is for tests.
        public var allowsShortRemovalDelay = false
        /// Gets each line that the manager logs, one at a time; nil: standard error. It must return quickly.
        public var logSink: (@Sendable (String) -> Void)?

        /// The options of `muster manager` without arguments.
        public init() {}
    }
}

extension ManagerOptions {
    init(_ options: Manager.Options) throws(ManagerError) {
        guard (1...1024).contains(options.partitions ?? 1), options.replication ?? 1 >= 1 else {
            throw .halted("a log has 1 to 1,024 partitions, and at least one replica")
        }
        self.init()
        partitions = options.partitions.map(Int32.init)
        replication = options.replication.map(Int32.init(clamping:))
        group = options.group
        allowsShortRemovalDelay = options.allowsShortRemovalDelay
    }
}
