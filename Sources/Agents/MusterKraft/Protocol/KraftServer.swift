internal import MusterModel

/// What a running controller says of its own configuration. Only the server with the given number
/// answers, so this also proves who listens at an address.
struct KraftServer: Hashable, Sendable {
    var id: Int32
    /// Whether the same process is a broker.
    var isBroker: Bool
    /// The names of its listeners as a controller. It calls other controllers at the first one.
    var listeners: [String]
    /// Whether the controller makes itself a voter (`controller.quorum.auto.join.enable`).
    var joinsByItself: Bool
    /// Whether the members of its quorum cannot be changed.
    var isStatic: Bool
    /// `NAME://HOST:PORT` of all listeners, the advertised ones first.
    private var places: [String]

    /// The name of the listener at which it calls other controllers.
    var listener: String { listeners.first ?? "CONTROLLER" }

    private static let roles = "process.roles"
    private static let listeners = "controller.listener.names"
    private static let places = ["advertised.listeners", "listeners"]
    private static let autoJoin = "controller.quorum.auto.join.enable"
    private static let voters = "controller.quorum.voters"
    private static let serverType: Int8 = 4

    /// - Parameter id: the expected number of the controller.
    init(_ id: Int32, asking connection: KafkaConnection) throws(KafkaProblem) {
        var answer = try connection.call(.describeConfigs) { request in
            request.length(1)
            request.number(Self.serverType)
            request.text("\(id)")
            let names = [Self.roles, Self.listeners, Self.autoJoin, Self.voters] + Self.places
            request.length(names.count)
            for name in names { request.text(name) }
            request.end()
            // Neither synonyms nor descriptions.
            for _ in 0..<2 { request.bool(false) }
            request.end()
        }
        let _: Int32 = try answer.number()
        let found = try answer.list { part throws(KafkaProblem) -> [String: String] in
            try Self.settings(&part, of: id)
        }
        let settings = found.first ?? [:]
        func words(_ name: String) -> [String] {
            (settings[name] ?? "").split(separator: ",").map { $0.filter { !$0.isWhitespace } }
        }
        self.id = id
        isBroker = words(Self.roles).contains("broker")
        listeners = words(Self.listeners).map { $0.uppercased() }
        joinsByItself = settings[Self.autoJoin] == "true"
        isStatic = connection.abilities.quorumLevel.map { $0 == 0 } ?? !words(Self.voters).isEmpty
        places = Self.places.flatMap(words)
    }

    /// The addresses that it advertises as a controller. A listener whose port the system chooses
    /// is left out.
    ///
    /// - Parameter host: its name, for a listener on all interfaces.
    func endpoints(on host: String) -> [KraftEndpoint] {
        listeners.compactMap { name in
            let prefix = name + "://"
            guard let place = places.first(where: { $0.uppercased().hasPrefix(prefix) }),
                let colon = place.lastIndex(of: ":"), let port = Int32(place[colon...].dropFirst())
            else { return nil }
            let named = place[..<colon].dropFirst(prefix.count).filter { !"[]".contains($0) }
            let isAny = ["", "0.0.0.0", "::"].contains(named)
            return KafkaAddress(host: isAny ? host : String(named), port: port).map {
                KraftEndpoint(listener: name, address: $0)
            }
        }
    }

    private static func settings(
        _ part: inout AnswerBytes, of id: Int32
    ) throws(KafkaProblem) -> [String: String] {
        let code: Int16 = try part.number()
        let message = try part.text() ?? ""
        if code == KafkaError.invalidRequest {
            let other = message.firstRange(of: ", expected ").map { found in
                message[found.upperBound...].prefix { $0.isNumber }
            }
            throw .refused(
                .wrongServer,
                other.map { "this is the server \($0) of Kafka, and the node's is \(id)" }
                    ?? "this is not the controller \(id): \(message.cut(toBytes: 300))")
        }
        if code != KafkaError.none { throw KafkaError.problem(code, message) }
        let _: Int8 = try part.number()
        _ = try part.text()
        let entries = try part.list { entry throws(KafkaProblem) -> (String, String) in
            let found = (try entry.text() ?? "", try entry.text() ?? "")
            // Whether it is read-only, its source, and whether it is secret.
            for _ in 0..<3 { let _: Int8 = try entry.number() }
            let _: [Bool] = try entry.list { synonym throws(KafkaProblem) in
                for _ in 0..<2 { _ = try synonym.text() }
                let _: Int8 = try synonym.number()
                try synonym.end()
                return true
            }
            let _: Int8 = try entry.number()
            _ = try entry.text()
            try entry.end()
            return found
        }
        try part.end()
        return Dictionary(entries) { first, _ in first }
    }
}
