internal import MusterAgent

/// The settings of an agent that its etcd needs for a start. All others concern only the agent.
package struct KeptEtcdSettings: Hashable, Sendable {
    let program: String
    package let node: String
    package var data: String
    let endpoint: String
    let peer: String
    let advertised: String?
    let listen: String?

    /// - Parameter value: gives the value of the agent's option with a name.
    /// - Returns: nil if a setting is missing or has the wrong form.
    package init?(_ value: (String) -> String?) {
        func url(_ option: String) -> String? {
            value(option).map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
        }
        guard let program = value("etcd-run"), let node = value("node"), let data = value("data"),
            let endpoint = url("etcd"), let peer = value("etcd-peer")
        else { return nil }
        (self.program, self.node, self.data) = (program, node, data)
        (self.endpoint, self.peer) = (endpoint, peer)
        advertised = url("etcd-advertise")
        listen = value("etcd-listen")
        guard [endpoint, peer, advertised ?? endpoint].allSatisfy(EtcdOptions.isURL),
            listen.map(EtcdOptions.isIPAddress) != false
        else { return nil }
    }

    /// The settings in a file; nil if it has none.
    init?(in file: SupervisorFile) {
        guard let variables = file.variables else { return nil }
        self.init { variables.value(of: $0) }
    }

    /// As a `SupervisorFile` has them.
    var variables: [String] {
        let values: KeyValuePairs<String, String?> = [
            "etcd-run": program, "node": node, "data": data, "etcd": endpoint, "etcd-peer": peer,
            "etcd-advertise": advertised, "etcd-listen": listen,
        ]
        return values.compactMap { option, value in value.map { option + "=" + $0 } }
    }
}

extension [String] {
    /// The last value of a variable in a list of `NAME=VALUE`.
    func value(of name: String) -> String? {
        last { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
    }
}
