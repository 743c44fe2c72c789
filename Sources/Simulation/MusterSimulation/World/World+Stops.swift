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
        let (node, lasting) = (dice.pick(nodes.count), dice.time(6000, 14_000))
        let ending: Permit.Ending = dice.happens(perMille: 500) ? .back : .finished
        let name = nodes[node].identity.node
        let id = send(
            ending == .back
                ? .holdUntilBack(node: name, lasting: lasting)
                : .holdUntilFinished(node: name, lasting: lasting), from: index)
        operators[index].job = StoppingOperator.Job(
            request: id, node: node, ending: ending, asked: now,
            restarts: ending == .back ? 1 : 1 + dice.pick(3))
        add(.stopper(index), in: .milliseconds(200))
    }

    @discardableResult
    private mutating func send(
        _ action: Request.Action, from index: Int, about permit: RequestID? = nil
    )
        -> RequestID
    {
        var request = Request(
            id: RequestID(unchecked: "r\(requests)"), principal: operators[index].name,
            reason: "simulated", validFor: .seconds(8), onlyAt: nil, overrides: [], action: action)
        request.permit = permit
        send(.request(request), from: operators[index].name.text, in: .milliseconds(1))
        return request.id
    }

    private mutating func readAnswer(_ index: Int, _ job: StoppingOperator.Job) {
        let outcome = state.requests.last { $0.id == job.request }?.outcome
        if outcome == nil, now - job.asked < .seconds(15) {
            return add(.stopper(index), in: .milliseconds(200))
        }
        guard outcome == .completed, let permit = permit(of: job) else {
            return endJob(index, pause: dice.time(300, 1500))
        }
        operators[index].job?.phase = .permitted
        operators[index].job?.expiry = permit.interval.until
        let left = (permit.interval.until - logNow).milliseconds
        let isLate = dice.happens(perMille: 300) && left > 2
        add(
            .stopper(index),
            in: isLate
                ? dice.time(dice.one(of: [1, max(1, left - 400)]), left - 1) : .milliseconds(1))
    }

    func permit(of job: StoppingOperator.Job) -> Permit? {
        state.nodes[nodes[job.node].identity.node]?.permits?[job.request]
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
        } else {
            outages.lastDisturbed[name] = now
        }
        coverage.stops += 1
        narrate("\(operators[index].name) stops \(name) with \(job.request)")
        tell("\(operators[index].name) stops \(name) with \(job.request)")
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
        if job.ending == .finished {
            let settling: Duration = dice.one(of: [.zero, .zero, .seconds(1)])
            let name = nodes[job.node].identity.node
            send(
                .finish(node: name, settling: settling, needsBoot: false), from: index,
                about: job.request)
        }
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
        // The agent is all that runs on a spare, so its restart looks like the operator's.
        for node in nodes
        where !node.servers.values.contains(where: \.isRunning) && node.stopped.isEmpty {
            outages.lastDisturbed[node.identity.node] = now
        }
    }

    /// Notes the permits that end without regard to their owners' stops.
    mutating func noteWithdrawal(_ event: Event) {
        guard case .node(.released(_, let why, let permit?)) = event, why != .back else { return }
        outages.withdrawn.insert(permit)
    }

}
