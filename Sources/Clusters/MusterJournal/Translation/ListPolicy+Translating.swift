package import MusterList
package import MusterModel

// The values that a list and its description both have, in both directions.

extension RawRepresentable<String> where Self: CaseIterable {
    /// The case with the same word as that of another enumeration.
    ///
    /// - Parameter otherwise: stands for a word that only Raft clusters have.
    init(sameAs other: some RawRepresentable<String>, otherwise: Self) {
        self = Self(rawValue: other.rawValue) ?? otherwise
    }
}

extension ListPolicy {
    /// The settings of Raft have no effect on a list, and are left out.
    init(translating policy: Policy) {
        self.init()
        join = Mode(sameAs: policy.join, otherwise: .observe)
        removal = Mode(sameAs: policy.removal, otherwise: .observe)
        replacement = Mode(sameAs: policy.replacement, otherwise: .observe)
        (restrictsJoins, listed) = (policy.joinPolicy == .listed, policy.listed)
        sync = policy.sync == .copy ? .copy : .nothing
        liveness = Liveness(sameAs: policy.liveness, otherwise: .events)
        (heartbeatInterval, lease) = (policy.heartbeatInterval, policy.lease)
        (removalDelay, copyLimit) = (policy.removalDelay, policy.copyLimit)
        concurrentSyncsMax = policy.concurrentSyncsMax
        concurrentSyncsPerSourceMax = policy.concurrentSyncsPerSourceMax
        (attemptsMax, stallRetry) = (policy.attemptsMax, policy.stallRetry)
        (backoffMin, backoffMax) = (policy.backoffMin, policy.backoffMax)
    }
}

extension Policy {
    package init(describing policy: ListPolicy) {
        self.init()
        membership = .events
        join = Mode(sameAs: policy.join, otherwise: .observe)
        removal = Mode(sameAs: policy.removal, otherwise: .observe)
        replacement = Mode(sameAs: policy.replacement, otherwise: .observe)
        (joinPolicy, listed) = (policy.restrictsJoins ? .listed : .open, policy.listed)
        sync = policy.hasData ? .copy : .nothing
        liveness = LivenessSource(sameAs: policy.liveness, otherwise: .events)
        (heartbeatInterval, lease) = (policy.heartbeatInterval, policy.lease)
        (removalDelay, copyLimit) = (policy.removalDelay, policy.copyLimit)
        concurrentSyncsMax = policy.concurrentSyncsMax
        concurrentSyncsPerSourceMax = policy.concurrentSyncsPerSourceMax
        (attemptsMax, stallRetry) = (policy.attemptsMax, policy.stallRetry)
        (backoffMin, backoffMax) = (policy.backoffMin, policy.backoffMax)
    }
}

extension ListRefusal {
    init(_ refusal: Refusal) {
        let code = Code(sameAs: refusal.code, otherwise: .notForLists)
        let isKnown = code.rawValue == refusal.code.rawValue
        self.init(
            code, nodes: refusal.nodes, numbers: refusal.numbers,
            text: isKnown ? refusal.text : refusal.sentence)
    }
}

extension ListCheck {
    /// Nil if only a Raft cluster has the subject.
    init?(_ subject: Subject) {
        switch subject {
        case .liveness: self = .periodic
        case .change(let node): self = .node(node)
        case .removal(let node): self = .removal(node)
        case .blindness(let why): self = .blindness(why)
        case .announcements(let version): self = .announcements(version)
        case .placement, .seats, .request, .old: return nil
        }
    }

    var subject: Subject {
        switch self {
        case .periodic: .liveness
        case .node(let node): .change(node)
        case .removal(let node): .removal(node)
        case .blindness(let why): .blindness(why)
        case .announcements(let version): .announcements(version)
        }
    }
}

extension DecisionCause {
    func map<Other>(_ convert: (Timer) -> Other) -> DecisionCause<Other> {
        switch self {
        case .input(let position, let appended, let event):
            .input(position, appended: appended, event: event)
        case .timer(let timer): .timer(convert(timer))
        case .manager(let cause): .manager(cause)
        }
    }
}

extension ListPolicy.Automation {
    init(_ rule: Rule) { self.init(sameAs: rule, otherwise: .replacement) }

    var rule: Rule { Rule(sameAs: self, otherwise: .replacement) }

    /// The request that makes the change.
    func action(on node: NodeID) -> Request.Action {
        switch self {
        case .join: .add(node: node, role: .voter, groups: .all, wipe: nil)
        case .removal: .remove(node: node)
        case .replacement: .replace(node: node, with: node)
        }
    }
}

extension NodeProfile {
    /// - Parameter isBlank: true also if the node has not said it.
    init(_ identity: NodeIdentity, isBlank: Bool, role: Role, address: String, zone: String) {
        self.init()
        mark = ProcessMark(
            store: identity.statedStore, start: identity.statedStart, address: address)
        (blank, self.role, self.zone) = (isBlank ? nil : false, role, zone)
    }

    func announcement(of node: NodeID) -> NodeUp {
        NodeUp(
            identity: NodeIdentity(node, store: store, start: mark.start), boot: .unknown,
            role: role, blank: blank ?? true, engine: nil, address: address, zone: zone,
            groupsVersion: 0, groups: [])
    }
}

extension CopyOrder {
    /// In format 1, every copy replaces the data of its node.
    init(_ command: Command) {
        self.init(
            source: command.action.otherNode ?? command.node, address: command.address,
            store: command.store == .unknown ? nil : command.store, attempt: command.attempt,
            overwrites: true)
    }
}

extension MemberChange {
    init(_ command: Command) {
        self.init(
            version: command.version ?? MembershipVersion(0),
            store: command.store == .unknown ? nil : command.store,
            address: command.address)
    }
}
