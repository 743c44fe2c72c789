internal import MusterModel

/// The controllers of a Kafka cluster, as their leader sees them.
struct KraftQuorum: Hashable, Sendable {
    var leader: Int32
    var epoch: Int32
    /// The end of the committed log; negative until the leader has committed an entry of its own.
    var commit: Int64
    var voters: [Replica]
    /// Brokers and controllers that only read.
    var observers: [Replica]
    /// Where the voters call each other, by their numbers.
    var endpoints: [Int32: [KraftEndpoint]] = [:]

    /// A controller or broker, and how far it is.
    struct Replica: Hashable, Sendable {
        var seat: KraftSeat
        /// The end of its log; negative if the leader does not know it.
        var end: Int64
        /// When it last fetched, by the leader's clock in milliseconds; negative: never.
        var fetched: Int64
        /// When it last had everything; for the leader the time of the answer.
        var caughtUp: Int64
    }

    /// How long ago a replica last fetched from the leader; nil if it never did.
    func age(of replica: Replica) -> Duration? {
        if replica.seat.id == leader { return .zero }
        let now = voters.first { $0.seat.id == leader }?.caughtUp ?? -1
        if now < 0 || replica.fetched < 0 { return nil }
        return .milliseconds(max(0, now - replica.fetched))
    }

    /// Whether a majority has fetched from the leader recently. Kafka has no linearizable read.
    var isConfirmed: Bool { voters.count(where: isRecent) > voters.count / 2 }

    /// Whether the replica runs and reaches the leader now.
    func isRecent(_ replica: Replica) -> Bool {
        age(of: replica).map { $0 <= Self.fetchMax } ?? false
    }

    /// Followers fetch at least every half second.
    private static let fetchMax: Duration = .seconds(2)
}

extension KraftQuorum {
    init(reading answer: inout AnswerBytes) throws(KafkaProblem) {
        let code: Int16 = try answer.number()
        let message = try answer.text()
        if code != KafkaError.none { throw KafkaError.problem(code, message) }
        let topics = try answer.list { topic throws(KafkaProblem) -> [KraftQuorum] in
            _ = try topic.text()
            let found = try topic.list(KraftQuorum.init(readingPartition:))
            try topic.end()
            return found
        }
        guard let quorum = topics.first?.first else {
            throw .unknown("the answer names no controllers")
        }
        self = quorum
        let nodes = try answer.list { node throws(KafkaProblem) -> (Int32, [KraftEndpoint]) in
            let found: (Int32, [KraftEndpoint?]) = (
                try node.number(), try node.list(KraftEndpoint.init(reading:))
            )
            try node.end()
            return (found.0, found.1.compactMap { $0 })
        }
        endpoints = Dictionary(nodes) { first, _ in first }
    }

    private init(readingPartition part: inout AnswerBytes) throws(KafkaProblem) {
        let _: Int32 = try part.number()
        let code: Int16 = try part.number()
        let message = try part.text()
        if code != KafkaError.none { throw KafkaError.problem(code, message) }
        leader = try part.number()
        epoch = try part.number()
        commit = try part.number()
        voters = try part.list(Replica.init(reading:))
        observers = try part.list(Replica.init(reading:))
        try part.end()
    }
}

extension KraftQuorum.Replica {
    fileprivate init(reading part: inout AnswerBytes) throws(KafkaProblem) {
        seat = KraftSeat(id: try part.number(), directory: try part.directory())
        end = try part.number()
        fetched = try part.number()
        caughtUp = try part.number()
        try part.end()
    }
}
