internal import MusterModel
internal import MusterTesting

/// The person who looks after one cluster. During the faults, the person sends any request. Afterwards,
/// the person helps only where the rules ask for that, so that automation has to do the rest.
struct SimulatedOperator {
    private static let actions = [
        "hold", "hold", "release", "pause", "resume", "remove", "remove", "add", "add", "cancel",
        "adopt", "replace", "retry", "extend", "forget",
    ]

    let service: SimulatedService
    let stage: ListStage

    private var history: ClusterHistory { service.history }

    func configure() throws { try send("configure", ["policy": .object(service.plan.policy)]) }

    /// - Returns: the request in words.
    func sendAnyRequest(_ dice: inout SeededGenerator) throws -> String {
        let (action, node) = (dice.one(of: Self.actions), dice.one(of: service.plan.nodes))
        let lasting = ListInput.Value.duration(SentRequest.claimLength)
        switch action {
        case "pause": try send(action, ["lasting": lasting])
        case "resume": try send(action)
        case "hold": try send(action, node: node, ["lasting": lasting])
        case "extend": try send(action, node: node, ["by": .duration(.seconds(10))])
        case "replace": try send(action, node: node, ["newcomer": .text(node)])
        case "remove", "adopt":
            try send(action, node: node, acceptsLoss: dice.happens(perMille: 200))
        // A tombstone has no `seq`. So readers rely on the record that has ended the membership.
        case "forget" where history.published.nodes[node]?.memberSince != nil || !stage.isSettled:
            break
        default: try send(action, node: node)
        }
        return "\(action) \(node)"
    }

    /// Approves one of the newest proposals, which may have ended.
    func approve(_ dice: inout SeededGenerator) async throws {
        guard service.plan.modes.values.contains("propose") else { return }
        let proposals = try await JournalAnswers(stage.log).proposals.filter {
            $0.cluster == service.plan.name
        }
        guard !proposals.isEmpty else { return }
        let proposal = dice.one(of: Array(proposals.suffix(2)))
        try send("approve", node: proposal.node, ["proposal": .text(proposal.number)])
    }

    func switchAutomationOn() throws {
        guard !service.plan.modes.isEmpty else { return }
        try send(
            "configure", ["policy": .object(service.plan.modes.mapValues { _ in .text("act") })])
    }

    // MARK: Help after the faults

    func help() throws {
        let members = history.published.members
        let dead = members.filter { !history[$0.node].isRunning }
        let hasData = service.plan.hasData
        let hasSource = members.contains { $0.isSynced && history[$0.node].isRunning }
        let isOutage = hasData ? dead.count * 2 > members.count : dead.count == members.count
        // Rules 10.6 and 10.7.
        if let member = isOutage ? dead.first : dead.first(where: { $0.isSynced && !hasSource }) {
            return start(member.node)
        }
        // Rule 7.6: a cancelled removal does not begin again.
        for member in dead where wasAsked("cancel", about: member.node) {
            try send("remove", node: member.node)
        }
        let waiting = service.nodes.filter { node in
            node.process != nil && !history[node.name].isLeaving
                && !members.contains { $0.node == node.name && ($0.isSynced || !hasData) }
        }
        // Rule 10.8: only a `nodeUp` brings a forgotten node back.
        if let node = waiting.first(where: { history.published.forgotten.contains($0.name) }) {
            return start(node.name)
        }
        // Rule 10.1.
        if hasData, !hasSource, history.published.version > 0, let node = waiting.first {
            return try send("adopt", node: node.name)
        }
        for node in waiting where needsRequest(node) { try send("add", node: node.name) }
    }

    /// Rules 10.3 and 10.8, and the join policy.
    private func needsRequest(_ node: ServiceNode) -> Bool {
        node.process?.hasStatedData == true || service.plan.listed?.contains(node.name) == false
            || wasAsked("remove", about: node.name) || wasAsked("cancel", about: node.name)
    }

    private func wasAsked(_ action: String, about node: String) -> Bool {
        history.requests.contains { $0.action == action && $0.node == node }
    }

    private func start(_ node: String) {
        if let index = service.plan.nodes.firstIndex(of: node) { service.start(index) }
    }

    /// Nothing is sent while the log is away.
    private func send(
        _ action: String, node: String = "", acceptsLoss: Bool = false,
        _ fields: [String: ListInput.Value] = [:]
    ) throws {
        if stage.isLogAway { return }
        var fields = fields
        if !node.isEmpty && action != "approve" { fields["node"] = .text(node) }
        if action == "add" { fields["role"] = .text("voter") }
        if acceptsLoss { fields["overrides"] = .list([.text("protected")]) }
        let id = "\(service.plan.name)-\(history.requests.count + 1)"
        try stage.append(ListInput(request: action, in: service.plan.name, id: id, fields))
        service.history.requests.append(
            SentRequest(
                id: id, action: action, node: node, acceptsLoss: acceptsLoss, sent: stage.now))
    }
}
