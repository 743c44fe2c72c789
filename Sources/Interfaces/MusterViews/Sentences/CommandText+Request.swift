internal import MusterCommandLine
package import MusterCore
package import MusterModel

extension CommandText {
    /// - Parameters:
    ///   - overrides: the policies that the request overrides. They need a reason.
    ///   - riskedGroups: the protected groups whose loss it accepts. They need a reason, too.
    ///   - claim: the id of the claim that it ends.
    ///   - principal: the name under which the request is sent; nil: that of the user.
    ///   - cluster: nil: the log contains only one.
    package init(
        _ action: Request.Action, overrides: [Request.Override] = [], riskedGroups: [String] = [],
        claim: RequestID? = nil, as principal: Principal? = nil, of cluster: ClusterID?
    ) {
        let (command, arguments, options) = Self.words(action)
        let name = principal.map { ["--as", $0.text] } ?? []
        let ended = claim.map { ["--claim", $0.text] } ?? []
        let text = Self(command, arguments: arguments, options: options + ended + name, of: cluster)
        // A group can be at risk for several reasons.
        var named: Set<String> = []
        let groups = riskedGroups.filter { named.insert($0).inserted }
        self = text.overriding(overrides.compactMap(\.flag) + groups.map { "risk-group=\($0)" })
    }

    /// The command with which anybody ends the claim.
    init(ending live: LiveClaim, of cluster: ClusterID?) {
        switch live {
        case .permit(let node, _):
            self.init("release", node.text, options: ["--permit", live.id.text], of: cluster)
        case .hold(let node, _):
            self.init("release", node.text, options: ["--claim", live.id.text], of: cluster)
        case .pause: self.init("resume", options: ["--claim", live.id.text], of: cluster)
        }
    }

    init(_ advice: Advice, as principal: Principal? = nil, of cluster: ClusterID?) {
        self.init(
            advice.action, overrides: advice.overrides, riskedGroups: advice.riskedGroups,
            claim: advice.claim, as: principal, of: cluster)
    }

    private static func words(
        _ action: Request.Action
    ) -> (command: String, arguments: [String], options: [String]) {
        switch action {
        case .configure: ("configure", [], [])
        case .add(let node, let role, let groups, let wipe):
            (
                "add", [node.text],
                (role == .voter ? [] : ["--role", role.rawValue])
                    + list(groups).flatMap { ["--group", $0.text] }
                    + (wipe.map { ["--wipe", "\($0)"] } ?? [])
            )
        case .remove(let node): ("remove", [node.text], [])
        case .promote(let node): ("promote", [node.text], [])
        case .demote(let node): ("demote", [node.text], [])
        case .transfer(let group, let node): ("transfer", [group.text, node.text], [])
        case .replace(let node, let newcomer):
            ("replace", [node.text], newcomer.map { ["--with", $0.text] } ?? [])
        case .cancel(let node): ("cancel", [node.text], [])
        case .extend(let node, let by): ("extend", [node.text], ["--by", time(by)])
        case .named(let name, let action):
            (words(action).0, words(action).1, ["--name", name.text] + words(action).2)
        case .permit(let node, let lasting): ("permit", [node.text], ["--for", time(lasting)])
        case .finish(let node, let settling, let needsBoot):
            (
                "finish", [node.text],
                ["--settle", time(settling)] + (needsBoot ? ["--reboots"] : [])
            )
        case .hold(let node, let lasting): ("hold", [node.text], ["--for", time(lasting)])
        case .release(let node): ("release", [node.text], [])
        case .cancelMove(let group): ("cancel", [], ["--group", group.text])
        case .place: ("place", [], [])
        case .drain(let node): ("drain", [node.text], [])
        case .move(let group, let old, let new):
            ("move", [group.text], ["--from", old.text, "--to", new.text])
        case .pause(let lasting): ("pause", [], ["--for", time(lasting)])
        case .resume: ("resume", [], [])
        case .readdress(let node): ("readdress", [node.text], [])
        case .retry(let node): ("retry", [node.text], [])
        case .approve(let proposal): ("approve", ["\(proposal)"], [])
        case .adopt(let node): ("adopt", [], node.map { ["--identity-of", $0.text] } ?? [])
        case .forget(let node): ("forget", node.map { [$0.text] } ?? [], [])
        }
    }

    private static func time(_ duration: Duration) -> String {
        DurationText.exact(milliseconds: duration.milliseconds)
    }

    private static func list(_ groups: GroupSelection) -> [GroupID] {
        if case .list(let names) = groups { names } else { [] }
    }
}

extension CommandText {
    /// `why` for a node. A group, a decision or a command may have the same name.
    package static func why(
        _ node: NodeID, in state: ClusterState, of cluster: ClusterID?
    ) -> CommandText {
        let isClear =
            state.groups[GroupID(unchecked: node.text)] == nil
            && !node.text.allSatisfy { $0 == ":" || $0.isHexDigit }
        return CommandText("why", isClear ? node.text : "node/" + node.text, of: cluster)
    }
}

extension Request.Override {
    /// The flag of a request that overrides the policy; nil if no request can.
    package var flag: String? {
        switch self {
        case .belowFloor: "below-floor"
        case .votersMax: "over-voters-max"
        case .frozen: "while-frozen"
        case .damped: "damped"
        case .held: "held"
        case .protected: "risk-protected"
        case .alreadyDown: "already-down"
        case .settings: "risk-settings"
        case .paused: nil
        }
    }
}

extension Messages {
    /// The requests that help with a refusal, as the end of a sentence: `; to retry it, run …`.
    /// Empty if none helps.
    package static func help(
        _ advice: [Advice], as principal: Principal? = nil, in cluster: ClusterID?
    ) -> String {
        advice.map {
            let line = CommandText($0, as: principal, of: cluster)
            return "; to \($0.purpose), run `\(line)`"
        }.joined()
    }
}
