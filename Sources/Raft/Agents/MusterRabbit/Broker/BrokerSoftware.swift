internal import MusterModel

/// The release and the plugins that a broker has, or would have at its start. Nil means unknown.
package struct BrokerSoftware: Hashable, Sendable {
    package var release: String?
    /// In order, with those that run only because others depend on them.
    package var plugins: [String]?
    /// The plugins that a new broker must have too.
    var neededPlugins: [String] = []

    /// No release is demanded, because RabbitMQ itself refuses the join of a broker that is too old.
    var settings: [EngineSetting] {
        [
            EngineSetting(EngineSetting.releaseName, .release(value: release, atLeast: nil)),
            EngineSetting("plugins", .names(value: plugins, contains: neededPlugins)),
        ]
    }
}

extension BrokerSoftware {
    /// The result of `software`.
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(3)
        self.init(
            release: try fields[0].string(), plugins: try Self.names(fields[1]),
            neededPlugins: try Self.names(fields[2]))
    }

    private static func names(_ list: ErlangTerm) throws(ErlangTerm.Mismatch) -> [String] {
        var names: [String] = []
        for name in try list.elements() { names.append(try name.string()) }
        return names.sorted()
    }
}
