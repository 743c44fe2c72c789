import MusterList
import MusterModel
import MusterRaftMachine

// Both kinds of cluster get the same types of message. This says what each of them means to a list.

extension ListInput {
    /// Nil if the input means nothing to a list.
    init?(_ input: Input, in list: MemberList, allowsShortDelay: Bool) {
        switch input.content {
        case .wake(let subject):
            guard let check = ListCheck(subject) else { return nil }
            self = .check(check)
        case .request(let request):
            var translated = ListRequest(request, in: list)
            if !allowsShortDelay,
                case .request(.rejected(_, let why, _))? = input.shortDelayRefusal([])?.first
            {
                translated.action = .impossible(nil, ListRefusal(why))
            }
            self = .request(translated, appended: input.said)
        case .fact(.nodeReportedDown(let opinion)):
            self = .opinion(about: opinion.node, by: opinion.observer, isUp: false)
        case .fact(.nodeReportedUp(let opinion)):
            self = .opinion(about: opinion.node, by: opinion.observer, isUp: true)
        case .fact(.groupObserved(let report)):
            if report.groups.isEmpty { return nil }
            self = .otherKind(LifecycleEvent(.nodeUp, of: report.observer.node))
        case .fact(let fact):
            guard let event = LifecycleEvent(fact) else { return nil }
            if case .nodeUp(let up) = fact, !up.groups.isEmpty || up.engine != nil {
                self = .otherKind(event)
            } else {
                self = .lifecycle(event, digest: input.digest, record: input.record)
            }
        }
    }
}

extension ListRequest {
    fileprivate init(_ request: Request, in list: MemberList) {
        self.init(request.order, validFor: request.validFor, Self.action(of: request, in: list))
        onlyAt = request.onlyAt
        overridesHold = request.overrides.contains(.held)
        acceptsLoss =
            request.overrides.contains(.protected)
            || request.riskedGroups.contains { $0 == "*" || $0 == ListDescription.group.text }
    }

    private static func action(of request: Request, in list: MemberList) -> Action {
        func onlyForRaft(_ instead: String, on node: NodeID? = request.action.node) -> Action {
            .impossible(node, .notForLists(instead: instead))
        }
        let noPermits = onlyForRaft("a plain hold keeps a stopped node in the list", on: nil)
        return switch request.action.unnamed {
        case .configure(let patch): action(configuring: list.policy, with: patch)
        case .add(_, _, .list(let groups), _) where !groups.isEmpty:
            onlyForRaft("a list has no groups")
        case .add(let node, let role, _, let wipe):
            .change(node, .add(role: role == .voter ? nil : role, store: wipe))
        case .replace(let node, let successor) where successor == node: .change(node, .copyAgain)
        case .replace(let node, let successor?): .replace(node, with: successor)
        case .replace: onlyForRaft("it needs --with, which names the node that takes its place")
        case .drain(let node): .drain(node)
        case .retry(let node): .change(node, .retry)
        case .remove(let node): .change(node, .remove)
        case .cancel(let node): .change(node, .cancel)
        case .extend(let node, let delay):
            request.permit == nil ? .change(node, .extend(by: delay)) : noPermits
        case .adopt(let node): node.map { .change($0, .adopt) } ?? .confirm
        case .forget(let node): node.map { .change($0, .forget) } ?? .forgetList
        case .approve(let proposal): .approve(proposal)
        case .hold(let node, let length): .claim(node, lasting: length)
        case .pause(let length): .claim(nil, lasting: length)
        case .release(let node): .release(node, id: request.permit)
        case .resume: .release(nil, id: request.permit)
        case .permit, .finish, .named: noPermits
        case .promote, .demote, .transfer, .move, .cancelMove, .place, .readdress:
            onlyForRaft("a node states its role and its address when it starts")
        }
    }

    private static func action(configuring old: ListPolicy, with patch: PolicyPatch) -> Action {
        let patched = patch.applied(to: Policy(describing: old))
        if let invalidity = patched.invalidity { return .impossible(nil, ListRefusal(invalidity)) }
        if patched.membership == .raft { return .dissolve }
        var new = ListPolicy(translating: patched)
        if patch.sync == nil { new.sync = old.sync }
        if patch.joinPolicy == nil, patch.listed?.isEmpty == false { new.restrictsJoins = true }
        return .configure(new)
    }
}

extension Input {
    /// Nil unless it was read from the log.
    fileprivate var record: Heard? {
        guard case .record(let position, let appended) = source else { return nil }
        return Heard(position: position, appended: appended)
    }
}
