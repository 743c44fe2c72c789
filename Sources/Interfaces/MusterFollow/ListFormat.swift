import MusterCommandLine
package import MusterMember
package import MusterRuntime

/// The form in which others read the members that should get traffic.
package enum ListFormat: Sendable {
    /// - Parameter head: the lines before those of the members.
    case lines(LinePattern, head: [String] = [])
    case json
    /// For Prometheus' `file_sd` and `http_sd`.
    case prometheus

    /// A list in such a form.
    package struct Rendered: Sendable {
        package var text = ""
        /// The number of members in the text.
        package var count = 0
        /// A sentence for each member that the form cannot hold.
        package var omissions: [EscapedText] = []
    }

    /// The same list gives the same text.
    package func render(_ list: Endpoints) -> Rendered {
        var rendered = Rendered()
        func each<Item>(_ item: (Endpoints.Endpoint) throws(LinePattern.Unfit) -> Item) -> [Item] {
            var items: [Item] = []
            for member in list.members {
                do {
                    items.append(try item(member))
                } catch {
                    rendered.omissions.append("\(member.node) is left out: \(error.reason)")
                }
            }
            rendered.count = items.count
            return items
        }
        let text =
            switch self {
            case .lines(let pattern, let head):
                (head + each(pattern.line)).map { $0 + "\n" }.joined()
            case .json: JSONRendering.line(Self.object(list, members: each(Self.object))) + "\n"
            case .prometheus:
                JSONRendering.line(
                    .array(
                        each { member throws(LinePattern.Unfit) in try Self.target(member, list) })
                ) + "\n"
            }
        rendered.text = text
        return rendered
    }

    private static func object(_ list: Endpoints, members: [ResultValue]) -> ResultValue {
        [
            "cluster": .text(list.cluster), "version": .text("\(list.version)"),
            "members": .array(members),
        ]
    }

    private static func object(_ member: Endpoints.Endpoint) -> ResultValue {
        let server = HostPort(member.address)
        let labels = member.labels.sorted { $0.key < $1.key }
        return [
            "node": .text(member.node), "address": .text(member.address),
            "host": server.map { .text($0.host) }, "port": server.map { .number(Int64($0.port)) },
            "zone": .text(member.zone),
            "labels": .object(labels.map { .init(name: $0.key, value: .text($0.value)) }),
            "silent": .flag(member.isSilent),
        ]
    }

    /// All labels have a prefix, so that no node can set one with which Prometheus steers its requests.
    private static func target(_ member: Endpoints.Endpoint, _ list: Endpoints)
        throws(LinePattern.Unfit) -> ResultValue
    {
        var labels = ["cluster": list.cluster, "node": member.node, "zone": member.zone]
        for (key, value) in member.labels.sorted(by: { $0.key < $1.key }) {
            labels["label_" + String(key.map { $0.isLetter || $0.isNumber ? $0 : "_" })] = value
        }
        let address = try LinePattern.plain(member.address, "address")
        if address.contains("/") {
            throw LinePattern.Unfit(reason: "its address \"\(address)\" is no host with a port")
        }
        let members = labels.sorted { $0.key < $1.key }.map {
            ResultValue.Member(name: "__meta_muster_" + $0.key, value: .text($0.value))
        }
        return ["targets": .array([.text(address)]), "labels": .object(members)]
    }
}
