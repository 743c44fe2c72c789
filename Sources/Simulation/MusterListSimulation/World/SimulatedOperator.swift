internal import MusterModel
internal import MusterTesting

/// The person who looks after one cluster. During the faults, the person sends any request. Afterwards,
/// the person helps only where the rules ask for that, so that automation has to do the rest.
struct SimulatedOperator {
    private static let actions = [
        "hold", "hold", "release", "pause", "resume", "remove", "remove", "add", "add", "cancel",
        "adopt", "replace", "retry", "extend", "forget", "drain", "drain", "release", "replace",
    ]

    let service: SimulatedService
    let stage: ListStage

    private var history: ClusterHistory { service.history }

    func configure() throws { try send("configure", ["policy": .object(service.plan.policy)]) }

    /// - Returns: the request in words.
    func sendAnyRequest(_ dice: inout SeededGenerator) throws -> String {
        let names = service.plan.nodes + history.nodes.keys.sorted()
        let (action, node) = (dice.one(of: Self.actions), dice.one(of: names))
        let lasting = ListInput.Value.duration(SentRequest.claimLength)
        switch action {
        case "pause": try send(action, ["lasting": lasting])
        case "resume": try send(action)
        case "hold": try send(action, node: node, ["lasting": lasting])
        case "extend": try send(action, node: node, ["by": .duration(.seconds(10))])
        case "replace":
            try send(action, node: node, newcomer: dice.one(of: [node, dice.one(of: names)]))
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

    /// Rule 10.20: a replacement waits while its successor is drained, or says that it is not ready.
    func releaseSuccessors() throws {
        for name in Set(history.requests.compactMap(\.newcomer)).sorted() {
            let reason = history.nodes[name]?.notReady
            if reason == "drained" { try send("release", node: name) }
            if reason == "unready", let process = history.holder(of: name), process.isRunning {
                service.changeReadiness(process.number)
            }
        }
    }

    func help() throws {
        if endTwins() { return }
        if let name = service.needs.protectedMember(history) { return service.start(name) }
        let (members, running) = (history.members, history.running)
        // Rule 7.6: a cancelled removal does not begin again.
        for member in members
        where history.wasAsked("cancel", about: member.node)
            && !running.contains(where: { $0.name == member.node })
        {
            try send("remove", node: member.node)
        }
        if let process = running.first(where: isUnknown) {
            service.stop(process.number)
            return service.start(process.name)
        }
        let hasData = service.plan.hasData
        let sources = running.filter { history.nodes[$0.name]?.isSynced == true }
        // Rule 10.16: the last member with confirmed data cannot leave.
        if hasData, service.plan.dialect.hidesDisks, sources.contains(where: \.isLeaving),
            let heir = sources.first(where: { !$0.isLeaving })
        {
            try send("adopt", node: heir.name)
        }
        let waiting = running.filter { process in
            let record = history.nodes[process.name]
            return !process.isLeaving && (hasData ? record?.isSynced : record?.isMember) != true
        }
        // Rule 10.1.
        if hasData, sources.isEmpty, history.published.version > 0, let process = waiting.first {
            return try send("adopt", node: process.name)
        }
        for process in waiting where needsRequest(process) { try send("add", node: process.name) }
    }

    /// Rule 10.13: stops the older one of two processes with one name.
    ///
    /// - Returns: whether there were any.
    private func endTwins() -> Bool {
        let running = history.running
        let older = running.filter { process in
            running.contains { $0.name == process.name && $0.number > process.number }
        }
        for process in older { service.stop(process.number) }
        return !older.isEmpty
    }

    /// Rules 10.8 and 10.13: only a `nodeUp` brings back a forgotten node, or one that has lost its name.
    private func isUnknown(_ process: ProcessHistory) -> Bool {
        guard let holder = history.holder(of: process.name) else {
            return history.published.forgotten.contains(process.name)
        }
        let mayBeGivenUp =
            process.hasTwin || !process.isUndisturbed(until: history.end)
            || history.wasAsked("forget", about: process.name)
        return holder.number != process.number && mayBeGivenUp
    }

    /// Rules 10.3, 10.8 and 10.20, and the join policy.
    private func needsRequest(_ process: ProcessHistory) -> Bool {
        history.processes.contains { other in
            other.name == process.name ? other.hasStatedData : other.disk == process.disk
        } || service.plan.listed?.contains(process.name) == false
            || history.wasAsked("remove", "cancel", "replace", about: process.name)
    }

    /// Nothing is sent while the log is away.
    private func send(
        _ action: String, node: String = "", newcomer: String? = nil, acceptsLoss: Bool = false,
        _ fields: [String: ListInput.Value] = [:]
    ) throws {
        if stage.isLogAway { return }
        var fields = fields
        if !node.isEmpty && action != "approve" { fields["node"] = .text(node) }
        fields["newcomer"] = newcomer.map(ListInput.Value.text)
        if action == "add" { fields["role"] = .text("voter") }
        if acceptsLoss { fields["overrides"] = .list([.text("protected")]) }
        let id = "\(service.plan.name)-\(history.requests.count + 1)"
        // The tool of one service has another partitioner.
        try stage.append(
            ListInput(request: action, in: service.plan.name, id: id, fields),
            toOtherPartition: service.plan.name == "cache")
        service.history.requests.append(
            SentRequest(
                id: id, action: action, node: node, newcomer: newcomer, acceptsLoss: acceptsLoss,
                sent: stage.now))
    }
}
