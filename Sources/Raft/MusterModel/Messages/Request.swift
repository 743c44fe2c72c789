/// A request of an operator or a program. It arrives on the topic `requests`.
package struct Request: Hashable, Sendable {
    /// A repeated id has no second effect.
    package var id: RequestID
    package var principal: Principal
    package var reason: String
    /// How long after its append the request is valid.
    package var validFor: Duration
    /// The required version of the membership; nil: any.
    package var onlyAt: MembershipVersion?
    /// The policies that the request overrides.
    package var overrides: [Override]
    package var action: Action
    /// Nil if its program does not say.
    package var sender: Sender?
    /// The protected groups, or kinds of them, that may lose their majority (rule 4.10).
    package var riskedGroups: [String] = []
    /// The id of the one claim that `finish`, `extend`, `release` or `resume` is about; nil if it names none.
    package var permit: RequestID?

    /// The process that writes a request to the log, as it describes itself.
    package struct Sender: Hashable, Sendable {
        package var account: String
        package var machine: String
        /// Whether the process has checked that the principal asks. Otherwise the name is claimed.
        package var isAuthenticated: Bool
        /// Only stored requests and permits have it. No rule reads it.
        package var session: UInt32?
        /// Who has become its user with sudo; nil if nobody has.
        package var sudoUser: Principal?

        package init(account: String, machine: String, isAuthenticated: Bool) {
            self.account = account
            self.machine = machine
            self.isAuthenticated = isAuthenticated
        }
    }

    /// The kind of request.
    package enum Action: Hashable, Sendable {
        case configure(PolicyPatch)
        /// Add a node. `wipe` names the store whose data may be deleted.
        case add(node: NodeID, role: Role, groups: GroupSelection, wipe: StoreID?)
        case remove(node: NodeID)
        /// Cancel the node's change, or its pending removal.
        case cancel(node: NodeID)
        /// Make a learner a voter of all its groups.
        case promote(node: NodeID)
        /// Make a voter a learner of all its groups.
        case demote(node: NodeID)
        /// Give a group's leadership to a voter.
        case transfer(group: GroupID, to: NodeID)
        /// Replace a member with another node; nil: any suitable node.
        case replace(node: NodeID, with: NodeID?)
        /// Extend the deadline of the node's pending removal, or the permit that the request names.
        case extend(node: NodeID, by: Duration)
        /// Hold the node for maintenance.
        case hold(node: NodeID, lasting: Duration)
        /// Allow the node to stop, and hold it until the work on it is finished.
        case permit(node: NodeID, lasting: Duration)
        /// End one's own permit, when the node has been healthy for the settling time.
        case finish(node: NodeID, settling: Duration, needsBoot: Bool)
        /// End one's own hold and the drain of the node (rule 7.15), or only the claim that the request names.
        case release(node: NodeID)
        /// Move the replicas of a node to other nodes. It stays in the cluster.
        case drain(node: NodeID)
        /// Move a group's replica to another node.
        case move(group: GroupID, from: NodeID, to: NodeID)
        /// Cancel the move of a group.
        case cancelMove(group: GroupID)
        /// Start the moves that placement wants now, whatever its mode is.
        case place
        /// Pause all automation.
        case pause(lasting: Duration)
        case resume
        /// Continue the node's stalled change at once.
        case retry(node: NodeID)
        /// Write the address at which the node's server listens to the engine's member list.
        case readdress(node: NodeID)
        /// Approve the proposal in this decision.
        case approve(SequenceNumber)
        /// Make the observed state the desired one. For a node, accept the identity of its data,
        /// too.
        case adopt(node: NodeID?)
        /// Hide a node that is gone; nil: the whole cluster.
        case forget(node: NodeID?)
        /// `hold`, `permit`, `finish`, `release`, `pause` or `resume` for the claim with this name.
        indirect case named(RequestID, Action)
    }

    /// A policy that a request can override (rule 4.8).
    package enum Override: String, CaseIterable, Hashable, Sendable {
        case belowFloor
        case frozen
        case damped
        case held
        case paused
        case votersMax
        case protected
        case alreadyDown
        case settings
    }

    package init(
        id: RequestID, principal: Principal, reason: String, validFor: Duration,
        onlyAt: MembershipVersion?, overrides: [Override], action: Action
    ) {
        self.id = id
        self.principal = principal
        self.reason = reason
        self.validFor = validFor
        self.onlyAt = onlyAt
        self.overrides = overrides
        self.action = action
    }

    /// The name of its claim; nil if it has none. A permit always has one: by default, the id of the request.
    package var claimName: RequestID? { action.givenName ?? (action.asksForPermit ? id : nil) }

    /// The default validity of a request.
    package static let validityDefault: Duration = .seconds(60)
}

extension Request.Action {
    /// The node of the request; nil for the whole cluster.
    package var node: NodeID? {
        switch self {
        case .configure, .cancelMove, .place, .pause, .resume, .approve: nil
        case .add(let node, _, _, _), .remove(let node), .cancel(let node), .extend(let node, _),
            .promote(let node), .demote(let node), .transfer(_, let node), .replace(let node, _),
            .hold(let node, _), .release(let node), .retry(let node), .drain(let node),
            .move(_, let node, _), .permit(let node, _),
            .finish(let node, _, _), .readdress(let node):
            node
        case .adopt(let node), .forget(let node): node
        case .named(_, let action): action.node
        }
    }

    /// The name that the sender has given to its claim; nil if there is none.
    package var givenName: RequestID? { if case .named(let name, _) = self { name } else { nil } }

    /// The same action without the name of a claim.
    package var unnamed: Self { if case .named(_, let action) = self { action } else { self } }

    /// Whether it asks for a hold or a permit.
    package var holdsNode: Bool { if case .hold = unnamed { true } else { asksForPermit } }

    /// Whether it asks for a permit to stop its node.
    package var asksForPermit: Bool {
        switch self {
        case .permit: true
        case .named(_, let action): action.asksForPermit
        case .configure, .add, .remove, .cancel, .promote, .demote, .transfer, .replace, .extend,
            .hold, .finish, .release, .drain, .move, .cancelMove, .place, .pause, .resume, .retry,
            .approve, .adopt, .forget, .readdress:
            false
        }
    }
}

/// Which groups a node wants to join.
package enum GroupSelection: Hashable, Sendable {
    case all
    case list([GroupID])
}
