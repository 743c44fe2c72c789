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

    /// - Parameter id: the expected number of the controller.
    init(_ id: Int32, asking connection: KafkaConnection) throws(KafkaProblem) {
        let keys = [Self.roles, Self.listeners, Self.autoJoin, Self.voters] + Self.places
        let found = try connection.settings(keys, of: .server, named: ["\(id)"]).first
        if let found { try Self.check(found, of: id) }
        let settings = found?.values ?? [:]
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

    private static func check(_ found: DescribedSettings, of id: Int32) throws(KafkaProblem) {
        let (code, message) = (found.code, found.message)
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
    }
}
