internal import MusterModel

/// A change of the membership that can be requested.
public enum MembershipChange: Hashable, Sendable {
    /// Bring a node into all groups.
    case add(String, as: NodeRole)
    case remove(String)
    /// Cancel a node's pending removal, or its change in progress.
    case cancel(String)
    /// Make a learner a voter of all its groups.
    case promote(String)
    /// Make a voter a learner of all its groups.
    case demote(String)
    /// Give a group's leadership to a voter.
    case transfer(group: String, to: String)
    /// Replace a node by another one; nil: any that can.
    case replace(String, with: String?)
    /// Postpone a node's pending removal.
    case extend(String, by: Duration)
    /// Exclude a node from automation during maintenance.
    case hold(String, lasting: Duration)
    case release(String)
    /// Move the replicas of a node to other nodes. It stays in the cluster until it is removed, and
    /// gets replicas again when it is released. The request is done when the node has no replica.
    case drain(String)
    /// Move a group's replica to another node.
    case move(group: String, from: String, to: String)
    /// Pause all automation.
    case pause(lasting: Duration)
    case resume
    /// Retry a node's stalled change now.
    case retry(String)
    /// Hide a removed node.
    case forget(String)

    /// A policy that a request can override. Safety rules cannot be overridden.
    public enum Override: String, CaseIterable, Hashable, Sendable {
        case belowFloor, frozen, damped, held, paused, votersMax
    }
}

extension MembershipChange {
    func core() throws(ClientError) -> MusterModel.Request.Action {
        switch self {
        case .add(let node, let role):
            .add(node: try Self.node(node), role: role.core, groups: .all, wipe: nil)
        case .remove(let node): .remove(node: try Self.node(node))
        case .cancel(let node): .cancel(node: try Self.node(node))
        case .promote(let node): .promote(node: try Self.node(node))
        case .demote(let node): .demote(node: try Self.node(node))
        case .transfer(let group, let node):
            .transfer(group: try ClientError.name(group, "group"), to: try Self.node(node))
        case .replace(let node, let other): try Self.replace(node, other)
        case .extend(let node, let time): .extend(node: try Self.node(node), by: time)
        case .hold(let node, let time): .hold(node: try Self.node(node), lasting: time)
        case .release(let node): .release(node: try Self.node(node))
        case .drain(let node): .drain(node: try Self.node(node))
        case .move(let group, let old, let new):
            .move(
                group: try ClientError.name(group, "group"), from: try Self.node(old),
                to: try Self.node(new))
        case .pause(let time): .pause(lasting: time)
        case .resume: .resume
        case .retry(let node): .retry(node: try Self.node(node))
        case .forget(let node): .forget(node: try Self.node(node))
        }
    }

    private static func node(_ name: String) throws(ClientError) -> NodeID {
        try ClientError.name(name, "node")
    }

    private static func replace(
        _ name: String, _ other: String?
    ) throws(ClientError) -> MusterModel.Request.Action {
        var newcomer: NodeID?
        if let other { newcomer = try node(other) }
        return .replace(node: try node(name), with: newcomer)
    }
}

extension MembershipChange.Override {
    var core: MusterModel.Request.Override {
        switch self {
        case .belowFloor: .belowFloor
        case .frozen: .frozen
        case .damped: .damped
        case .held: .held
        case .paused: .paused
        case .votersMax: .votersMax
        }
    }
}
