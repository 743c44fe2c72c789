internal import MusterFleet
internal import MusterModel
internal import MusterTesting
internal import MusterWire

// The turns of `StoppingOperator`.

extension World {
    mutating func beginStoppingOperators() {
        for index in 0..<options.stoppingOperators {
            operators.append(StoppingOperator(name: Principal(unchecked: "operator\(index + 1)")))
            add(.stopper(index), in: dice.time(2000, 4000))
        }
    }

    mutating func turn(ofOperator index: Int) throws {
        guard let job = operators[index].job else { return askForPermit(index) }
        switch job.phase {
        case .asking: readAnswer(index, job)
        case .permitted: try stop(index, job)
        case .stopped(let machine, _): start(index, job, machine: machine)
        }
    }

    private mutating func askForPermit(_ index: Int) {
        if isCalm { return }
        operators[index].job = StoppingOperator.Job(
            name: RequestID(unchecked: "work\(requests)"), node: dice.pick(nodes.count), asked: now,
            restarts: 1 + dice.pick(3))
        sendPermitRequest(index)
        if dice.happens(perMille: 100) { interfere(as: index) }
        add(.stopper(index), in: .milliseconds(200))
    }

    mutating func sendPermitRequest(_ index: Int, lasting: Duration? = nil) {
        guard let job = operators[index].job else { return }
        let action = Request.Action.permit(
            node: nodes[job.node].identity.node, lasting: lasting ?? dice.time(6000, 14_000))
        let id = send(.named(job.name, action), from: index)
        operators[index].job?.requests.append(id)
    }

    /// Other work of the same user, which must end no permit.
    private mutating func interfere(as index: Int) {
        let (node, name) = (
            nodes[dice.pick(nodes.count)].identity.node, RequestID(unchecked: "other")
        )
        let actions: [Request.Action] = [
            .release(node: node), .finish(node: node, settling: .zero, needsBoot: false),
            .permit(node: node, lasting: .seconds(6)),
            .named(name, .finish(node: node, settling: .zero, needsBoot: false)),
            .named(name, .hold(node: node, lasting: .seconds(2))),
            .named(name, .release(node: node)),
            .named(name, .pause(lasting: .seconds(2))), .named(name, .resume),
        ]
        send(dice.one(of: actions), from: index)
    }

    @discardableResult
    private mutating func send(
        _ action: Request.Action, from index: Int
    )
        -> RequestID
    {
        let request = Request(
            id: RequestID(unchecked: "r\(requests)"), principal: Principal(unchecked: "root"),
            reason: "simulated", validFor: .seconds(8), onlyAt: nil, overrides: [], action: action)

        send(.request(request), from: operators[index].name.text, in: .milliseconds(1))
        return request.id
    }

    private mutating func readAnswer(_ index: Int, _ job: StoppingOperator.Job) {
        let outcome = state.requests.last { $0.id == job.requests.first }?.outcome
        if outcome == nil, now - job.asked < .seconds(15) {
            return add(.stopper(index), in: .milliseconds(200))
        }
        guard outcome == .completed, let permit = permit(of: job) else {
            return endJob(index, pause: dice.time(300, 1500))
        }
        operators[index].job?.phase = .permitted
        operators[index].job?.expiry = permit.claim.until
        let left = (permit.claim.until - logNow).milliseconds
        let isLate = dice.happens(perMille: 300) && left > 2
        add(
            .stopper(index),
            in: isLate
                ? dice.time(dice.one(of: [1, max(1, left - 400)]), left - 1) : .milliseconds(1))
    }

    func permit(of job: StoppingOperator.Job) -> Permit? {
        state.nodes[nodes[job.node].identity.node]?.permits?.all.first { $0.claim.name == job.name }
    }

    private mutating func endJob(_ index: Int, pause: Duration) {
        operators[index].job = nil
        add(.stopper(index), in: pause)
    }

    private mutating func stop(_ index: Int, _ job: StoppingOperator.Job) throws {
        // Managers may be ahead of the log's clock by their tolerance.
        let hasTime = now + logClockLeadMax + options.toleranceOfManagers < job.expiry
        guard !isCalm, hasTime else { return finish(index, job) }
        let name = nodes[job.node].identity.node
        let isCovered = permit(of: job) != nil
        let judge = StopJudge(world: self)
        try demand([judge.judgement(ofPermit: job)], about: .permits)
        if isCovered {
            try demand(judge.judgements(ofStop: job), about: .stops)
        }
        if dice.happens(perMille: 300) { sendPermitRequest(index, lasting: dice.time(100, 8000)) }
        coverage.stops += 1
        narrate("\(operators[index].name) stops \(name) with \(job.name)")
        tell("\(operators[index].name) stops \(name) with \(job.name)")
        let machine = dice.happens(perMille: 300)
        if machine { powerOff(job.node) } else { haltServers(job.node) }
        operators[index].job?.restarts -= 1
        operators[index].job?.phase = .stopped(machine: machine, isCovered: isCovered)
        add(.stopper(index), in: dice.time(50, dice.happens(perMille: 200) ? 8000 : 1500))
    }

    private mutating func start(_ index: Int, _ job: StoppingOperator.Job, machine: Bool) {
        if machine { startNode(job.node) } else { restartServers(job.node) }
        guard job.restarts > 0 else { return finish(index, job) }
        operators[index].job?.phase = .permitted
        add(.stopper(index), in: dice.time(200, 3000))
    }

    private mutating func finish(_ index: Int, _ job: StoppingOperator.Job) {
        let settling: Duration = dice.one(of: [.zero, .zero, .seconds(1)])
        send(
            .named(
                job.name,
                .finish(node: nodes[job.node].identity.node, settling: settling, needsBoot: false)),
            from: index)
        endJob(index, pause: dice.time(100, 1500))
    }

    // MARK: Notes for the judges

    /// Notes which servers work. Called at each step of the groups.
    mutating func noteOutages() {
        if operators.isEmpty, strayed.isEmpty, !options.missing[.contactAge] { return }
        for group in groups.keys {
            for (node, disk) in running(group) {
                outages.lastWorked[group, default: [:]][node] = now
                outages.lastEntries[group, default: [:]][disk.store] = disk.last
            }
        }
    }

    /// A jump of the log's clock lets a permit expire before its owner expects that.
    mutating func noteExpiry(_ event: Event) {
        guard case .node(.released(_, .expired, let permit?)) = event else { return }
        outages.expiredPermits.insert(permit)
    }
}
