internal import MusterModel

/// What to tell a person if etcd does not let the agent in, or does not let it change members.
struct EtcdLogin {
    private let options: EtcdOptions

    static let advice =
        "give the agent --etcd-user and --etcd-password-file for a user with the role root"

    init(_ options: EtcdOptions) { self.options = options }

    /// The problem if etcd has refused a call because of the login; nil for other failures.
    ///
    /// The text does not name the call, so that all refused calls are one problem.
    func problem(behind failure: EtcdClient.Problem) -> NodeProblem? {
        guard failure.isAboutAccess else { return nil }
        let text =
            switch options.credentials?.name {
            case nil: "etcd asks for a login, and the agent has none"
            case let user? where failure.isLackOfPermission:
                "etcd denies the agent's user \(user) a permission that the agent needs"
            case let user?: "etcd refuses the login of the agent's user \(user): \(failure)"
            }
        return NodeProblem(
            .accessRefused, kind: "loginRefused", group: options.group, text, advice: Self.advice)
    }

    /// The warning if the agent's user may not change members; nil if it may, or if etcd does not tell.
    ///
    /// etcd shows its roles to exactly the users that may change members. It is only a warning, because
    /// observations and permits need no more than the agent's keys.
    func problemOfRole(asking client: EtcdClient) async -> NodeProblem? {
        guard let user = options.credentials?.name else { return nil }
        do throws(EtcdClient.Problem) {
            try await client.call(options.endpoint, "auth/role/list") { _ in }
            return nil
        } catch {
            guard error.isLackOfPermission else { return nil }
            return NodeProblem(
                .other, kind: "roleMissing", about: [user],
                "Muster cannot add or remove members, because the agent's user \(user) lacks etcd's role root",
                advice: "unless Muster only observes, run `etcdctl user grant-role \(user) root`, "
                    + "or \(Self.advice)")
        }
    }
}

extension EtcdClient.Problem {
    /// Whether etcd knows the user, and does not allow it the call.
    var isLackOfPermission: Bool {
        if case .refused(7, _) = self { true } else { false }
    }

    /// Whether etcd has refused the call because of the login. It calls a missing user and a wrong password
    /// an invalid argument.
    var isAboutAccess: Bool {
        guard case .refused(let code, let reason) = self else { return false }
        return isLackOfPermission || code == EtcdClient.unauthenticated
            || reason.contains("user name is empty") || reason.contains("authentication failed")
    }
}
