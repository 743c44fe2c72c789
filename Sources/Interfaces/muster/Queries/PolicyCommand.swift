import MusterCommandLine
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews

enum PolicyCommand {
    static let command = Command(
        "policy", "show the policy of a cluster",
        discussion: """
            With -o yaml, the output is a file that `configure --file` and `backtest --policy` can \
            read. If a cluster has no policy, the command shows the default values, which the \
            first `configure` uses. The table of a list of members has only the settings that \
            apply to it.
            """,
        examples: [
            .init("policy", "show all settings"),
            .init("policy -o yaml > policy.yaml", "write the policy to a file, to edit or test it"),
        ],
        options: [CommonOptions.cluster], exitCodes: [.notFound], result: .page(Policy.self)
    ) { call in
        try await Query.run(call) { query in
            let state = try query.cluster()
            if state.policy == nil {
                call.output.note(
                    "cluster \(state.id.text) has no policy; these are the default values")
            }
            try call.show(state.policy ?? Policy())
            return .ok
        }
    }
}

extension Policy: ResultObject {
    /// Only the policy of a list has the member `membership`.
    static let form = ResultForm<Policy>(
        members.map { member -> ResultForm<Policy>.Member in
            PolicyMembers.ofList.contains("\(member.name)")
                ? result(of: member) : result(of: member).unless("membership")
        })

    private static func result(of member: PolicyMember) -> ResultForm<Policy>.Member {
        let name = "\(member.name)"
        let summary = PolicyOptions.option(member).summary
        switch member.place {
        case .mode(let path):
            return .init(name, summary, title: name) { $0[keyPath: path].rawValue }
        case .choice(.joinPolicy(let path)):
            return .init(name, summary, title: name) { $0[keyPath: path].rawValue }
        case .choice(let choice):
            return .init(name, summary, title: name) { policy -> String? in
                policy.membership == .events ? choice.words.value(policy) : nil
            }
        case .nodes(let path):
            return .init(name, summary, title: name) { policy -> [NodeID]? in
                policy[keyPath: path].isEmpty ? nil : policy[keyPath: path]
            }
        case .count(let path): return .init(name, summary, title: name) { $0[keyPath: path] }
        case .release(let path):
            return .init(name, summary, title: name) { policy -> String? in
                policy[keyPath: path] == Policy()[keyPath: path] ? nil : policy[keyPath: path]
            }
        case .length(let path):
            return .init(name, summary, title: name) {
                DurationText.exact(milliseconds: $0[keyPath: path].milliseconds)
            }
        }
    }
}
