internal import MusterModel

/// Which requests a server understands, and whether the members of its controllers can change.
struct KafkaAbilities {
    private var versions: [Int16: ClosedRange<Int16>] = [:]
    /// The level of the feature `kraft.version`; 0 for a static quorum. Nil if it is not named, as
    /// for a static quorum, and for any quorum of Kafka 3.9.0.
    private(set) var quorumLevel: Int16?

    private static let features = 2

    init() {}

    init(asking connection: KafkaConnection) throws(KafkaProblem) {
        var answer = try connection.call(.apiVersions) { request in
            request.text("muster")
            request.text("1")
            request.end()
        }
        let code: Int16 = try answer.number()
        if code == KafkaError.unsupportedVersion { throw .refused(.versionRefused, Self.tooOld) }
        if code != KafkaError.none { throw KafkaError.problem(code, nil) }
        let known = try answer.list { entry throws(KafkaProblem) -> (Int16, Int16, Int16) in
            let found: (Int16, Int16, Int16) = (
                try entry.number(), try entry.number(), try entry.number()
            )
            try entry.end()
            return found
        }
        for (key, from, upTo) in known where from <= upTo { versions[key] = from...upTo }
        let _: Int32 = try answer.number()
        var level: Int16?
        try answer.end { tag, part throws(KafkaProblem) in
            if tag != Self.features { return }
            let features = try part.list { entry throws(KafkaProblem) -> (String?, Int16) in
                let found: (String?, Int16) = (try entry.text(), try entry.number())
                let _: Int16 = try entry.number()
                try entry.end()
                return found
            }
            level = features.first { $0.0 == "kraft.version" }?.1
        }
        quorumLevel = level
    }

    /// - Throws: an error if the server does not understand the request.
    func require(_ request: KafkaRequest) throws(KafkaProblem) {
        if versions[request.key]?.contains(request.version) ?? false { return }
        let isNewer = versions[request.key].map { $0.lowerBound > request.version } ?? false
        throw .refused(
            .versionRefused,
            "it does not know the request \(request) in version \(request.version); "
                + (isNewer ? Self.tooNew : Self.tooOld))
    }

    private static let tooOld = "Muster needs the controllers of Kafka 3.9 or later"
    private static let tooNew = "this release of Kafka is newer than the agent, so upgrade Muster"
}
