/// The proof for one change of a group: the observed voters, the voters after the change, and
/// whether it is allowed. It is stored in the decision.
package struct Proof: Hashable, Sendable {
    package var group: GroupID
    package var change: Change
    /// The member that is changed, or the target of a transfer.
    package var node: NodeID
    /// The voters of the last committed configuration, in node order.
    package var voters: [NodeID]
    /// The healthy voters, in node order.
    package var healthy: [NodeID]
    /// A majority of the voters.
    package var needed: UInt32
    package var votersAfter: UInt32
    package var healthyAfter: UInt32
    package var neededAfter: UInt32
    package var floor: UInt32
    /// The observed leader; nil if there was none.
    package var leader: NodeID?
    package var term: Term
    package var version: ConfigurationVersion?
    /// The age of the view; nil if there was none.
    package var age: Duration?
    /// Nil if the change is allowed.
    package var refusal: Refusal?
    /// The policies that the request overrides.
    package var overridden: [Request.Override]
    /// What the engine could not tell. It makes the proof weaker.
    package var missing = MissingEvidence()

    /// The kind of change.
    package enum Change: String, CaseIterable, Hashable, Sendable {
        case addLearner, addVoter, promote, removeVoter, removeLearner, demote, transfer, sync
        case prepare, start, stop
        /// The removal of a voter that is replaced at once.
        case replaceVoter

        /// How many voters the group gains.
        package var gain: Int {
            switch self {
            case .addVoter, .promote: 1
            case .removeVoter, .demote, .replaceVoter: -1
            case .addLearner, .removeLearner, .transfer, .sync, .prepare, .start, .stop: 0
            }
        }
    }

    package init(
        group: GroupID, change: Change, node: NodeID, voters: [NodeID], healthy: [NodeID],
        needed: UInt32, votersAfter: UInt32, healthyAfter: UInt32, neededAfter: UInt32,
        floor: UInt32, leader: NodeID?, term: Term, version: ConfigurationVersion?, age: Duration?,
        refusal: Refusal?, overridden: [Request.Override]
    ) {
        self.group = group
        self.change = change
        self.node = node
        self.voters = voters
        self.healthy = healthy
        self.needed = needed
        self.votersAfter = votersAfter
        self.healthyAfter = healthyAfter
        self.neededAfter = neededAfter
        self.floor = floor
        self.leader = leader
        self.term = term
        self.version = version
        self.age = age
        self.refusal = refusal
        self.overridden = overridden
    }

    /// A warning about an allowed change; nil if there is none. It names overridden policies and an
    /// even number of voters.
    ///
    /// Rule 4.7 allows some copies of a group without a spare voter. The warning says so.
    package var warning: String? {
        if refusal != nil { return nil }
        var said = overridden.map { "on request, " + setAside($0) }
        if change == .sync && healthy.count <= Int(needed) {
            said.append("no voter of \(group.text) may fail during the copy")
        }
        // The newcomer of a replacement takes the place at once.
        let changesSize = change.gain != 0 && change != .replaceVoter
        if let even = Self.evenSize(Int(votersAfter)), changesSize {
            said.append("\(group.text) will have \(even)")
        }
        if !missing.isEmpty { said.append("the proof is weaker: it lacks " + missing.names) }
        return said.isEmpty ? nil : said.joined(separator: "; ")
    }

    /// A hint that an even number of voters has no advantage; nil for an odd number.
    package static func evenSize(_ voters: Int) -> String? {
        guard voters > 0, voters % 2 == 0 else { return nil }
        let failures = voters / 2 - 1
        let survived = failures == 0 ? "no failure" : counted(failures, "failure")
        return "\(voters) voters, which survive \(survived), as \(voters - 1) would"
    }

    /// The voters that are not healthy, in node order.
    package var unhealthy: [NodeID] { voters.filter { !healthy.contains($0) } }

    private func setAside(_ policy: Request.Override) -> String {
        switch policy {
        case .belowFloor:
            "\(group.text) keeps \(counted(votersAfter, "voter")), fewer than the required \(floor)"
        case .votersMax: "\(group.text) gets \(votersAfter) voters, more than the policy allows"
        case .frozen: "although many nodes are silent at the same time"
        case .damped:
            change.gain < 0
                ? "although some voters lost contact too often"
                : "although \(node.text) lost contact too often"
        case .held: "although \(node.text) is held"
        case .protected: "although protected groups need \(node.text)"
        case .alreadyDown: "although \(group.text) needs \(node.text) as soon as it is back"
        case .settings: "although the settings of \(node.text) do not fit"
        case .paused: "although automation is paused"
        }
    }

    /// A majority of `count` voters.
    package static func quorum(of count: Int) -> Int { count / 2 + 1 }
}
