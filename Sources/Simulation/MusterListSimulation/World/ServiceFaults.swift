internal import MusterModel
internal import MusterTesting

/// Lets the `NodeFault`s happen to one service. Some of them have several steps.
///
/// A fault happens only where the log can show a manager the truth. Each such limit is a guard below.
final class ServiceFaults {
    private struct Step {
        let deadline: Timestamp
        /// The step is taken before its deadline if this holds.
        let condition: (() -> Bool)?
        let action: () -> Void
    }

    private static let namesMax = 14
    private static let nobody = "nobody"

    let service: SimulatedService
    private let stage: ListStage
    private var dice = SeededGenerator(seed: 0)
    private var steps: [Step] = []
    private var names: [String]
    /// The names that no fault starts again.
    private var retired: Set<String> = []

    init(of service: SimulatedService, on stage: ListStage) {
        (self.service, self.stage, names) = (service, stage, service.plan.nodes)
    }

    private var history: ClusterHistory { service.history }
    private var plan: ClusterPlan { service.plan }

    /// Takes the steps that are due.
    func work() {
        while let place = steps.firstIndex(where: {
            $0.deadline <= stage.now || $0.condition?() == true
        }) {
            steps.remove(at: place).action()
        }
    }

    func dropSteps() { steps = [] }

    /// Starts a node for the first time, sometimes with data of its own.
    func startFirst(_ name: String, _ dice: inout SeededGenerator) {
        let hasOwnData = plan.hasData && dice.happens(perMille: 150)
        let machine = service.history.newMachine(for: name, hasOwnData: hasOwnData)
        service.start(name, on: machine)
    }

    /// - Returns: whom the fault concerns, in words.
    func apply(_ fault: NodeFault, for duration: Duration, seed: UInt64) throws -> String {
        dice = SeededGenerator(seed: seed)
        switch fault {
        case .nodeStarts: return startAnyNode()
        case .nodeStops: return toAnyProcess { service.stop($0.number) }
        case .nodeDies: return toAnyProcess { service.kill($0.number, reportedAfter: lateness) }
        case .nodeRestarts, .diskLost:
            return toAnyProcess { restart($0, losingDisk: fault == .diskLost) }
        case .nodeLeaves: return toAnyProcess { service.leave($0.number) }
        case .readinessChanges: return toAnyProcess { service.changeReadiness($0.number) }
        case .heartbeatsLost: return toAnyProcess { mute($0, for: duration) }
        case .falseNodeDown:
            return toAnyProcess(where: { plan.isWatched($0.name) }) { service.slander($0.number) }
        case .eventRepeated:
            try service.outbox.repeatEvent(on: stage)
            return "any node"
        case .lateEvent: return try sendLateEvent()
        case .twinStarts:
            return toAnyProcess(where: mayGetTwin, startTwin)
        case .diskRenamed: return toAnyProcess(renameDisk)
        case .addressReused: return toAnyProcess(reuseAddress)
        case .serviceStops:
            for process in history.running {
                service.stop(process.number, reportedAfter: dice.time(0, 2000))
            }
            return "all nodes"
        case .massSilence: return silenceMost(for: duration)
        case .rollout:
            roll(history.running, rounds: 1 + dice.pick(2))
            return "all nodes"
        case .newcomerDies: return startDyingNewcomer()
        case .outdatedMemberReturns: return toAnyProcess(letGoOnAlone)
        }
    }

    // MARK: Single processes

    private var lateness: Duration { dice.time(0, 8000) }

    private func toAnyProcess(
        where isFit: (ProcessHistory) -> Bool = { _ in true }, _ action: (ProcessHistory) -> Void
    ) -> String {
        let fit = history.running.filter(isFit)
        if fit.isEmpty { return Self.nobody }
        let process = dice.one(of: fit)
        action(process)
        return "\(process.name) (\(process.id))"
    }

    private func startAnyNode() -> String {
        let stopped = names.filter { name in
            !retired.contains(name) && !history.running.contains { $0.name == name }
        }
        if stopped.isEmpty { return Self.nobody }
        let name = dice.one(of: stopped)
        if history.processes(of: name).isEmpty {
            startFirst(name, &dice)
        } else {
            service.start(name)
        }
        return name
    }

    private func restart(_ process: ProcessHistory, losingDisk: Bool) {
        if dice.happens(perMille: 400) {
            service.kill(process.number, reportedAfter: lateness)
        } else {
            service.stop(
                process.number, reportedAfter: dice.one(of: [.zero, dice.time(0, 20_000)]))
        }
        if losingDisk { service.history.disks[process.disk].isLost = true }
        var machine = service.history.usualMachine(of: process.name)
        if dice.happens(perMille: 500) { machine.address = history.newAddress }
        service.start(process.name, on: machine, isReady: dice.happens(perMille: 850))
    }

    private func mute(_ process: ProcessHistory, for duration: Duration) {
        service.history.processes[process.number].mutes.append(stage.now...stage.now + duration)
    }

    /// The message is about a process that has had its name, and has lost it or has asked to leave.
    private func sendLateEvent() throws -> String {
        let name = dice.one(of: names)
        let all = history.processes(of: name)
        guard let holder = history.holder(of: name), !history.wasAsked("forget", about: name),
            !all.contains(where: \.hasTwin)
        else { return Self.nobody }
        let namesStart = plan.dialect.namesDisk || plan.dialect.namesProcess
        if namesStart, holder.signals.contains(where: { $0.kind == .leaving }) {
            try service.sendLate("nodeUp", about: holder.number)
            return "nodeUp of \(name) (\(holder.id))"
        }
        // Rule 10.9 remembers four processes.
        let earlier = all.suffix(4).filter { process in
            process.number < holder.number && hasHadItsName(process)
                && all.allSatisfy {
                    $0.number <= process.number || plan.dialect.tellsApart(process, $0)
                }
        }
        if earlier.isEmpty { return Self.nobody }
        let kinds =
            ["nodeDown", "nodeLeaving", "nodeUnready", "synced"] + (namesStart ? ["nodeUp"] : [])
            + (plan.sendsHeartbeats(name) ? ["heartbeat"] : [])
        let (kind, process) = (dice.one(of: kinds), dice.one(of: earlier))
        try service.sendLate(kind, about: process.number)
        return "\(kind) of \(name) (\(process.id))"
    }

    private func hasHadItsName(_ process: ProcessHistory) -> Bool {
        history.rests.contains { rest in
            rest.nodes[process.name].flatMap { history.holder(of: $0, at: rest.at) }?.number
                == process.number
        }
    }

    // MARK: Names, disks and addresses

    /// Nil if the cluster has had enough names.
    private func newName() -> String? {
        guard names.count < Self.namesMax else { return nil }
        names.append("n\(names.count + 1)")
        return names.last
    }

    /// A `syncGroup` can say which twin it means only by `store` or `process`.
    private func mayGetTwin(_ process: ProcessHistory) -> Bool {
        plan.revealsTwins(process.name) && !process.hasTwin
            && (!plan.hasData || plan.dialect.naming != .address)
    }

    /// Without `store`, a twin with other data would look like the member with its own.
    private func startTwin(of process: ProcessHistory) {
        let hasOwnData = plan.hasData && plan.dialect.namesDisk && dice.happens(perMille: 300)
        let machine = service.history.newMachine(for: process.name, hasOwnData: hasOwnData)
        service.start(process.name, on: machine)
    }

    private func renameDisk(of process: ProcessHistory) {
        guard let name = newName() else { return }
        service.kill(process.number, reportedAfter: lateness)
        retired.insert(process.name)
        let address = dice.one(of: [process.address, history.newAddress])
        service.start(name, on: Machine(disk: process.disk, address: address))
    }

    private func reuseAddress(of process: ProcessHistory) {
        guard let name = newName() else { return }
        service.kill(process.number, reportedAfter: dice.time(0, 20_000))
        let disk = service.history.newDisk(for: name)
        service.start(name, on: Machine(disk: disk, address: process.address))
    }

    // MARK: Several steps

    private func after(
        _ delay: Duration, orWhen condition: (() -> Bool)? = nil,
        _ action: @escaping () -> Void
    ) {
        steps.append(Step(deadline: stage.now + delay, condition: condition, action: action))
    }

    private func silenceMost(for duration: Duration) -> String {
        let (most, dies) = (history.running.dropFirst(), dice.happens(perMille: 500))
        for process in most {
            if dies {
                service.kill(process.number, reportedAfter: lateness)
            } else {
                mute(process, for: duration + .seconds(30))
            }
        }
        return most.map(\.name).joined(separator: " ")
    }

    /// Replaces the processes one by one with nodes of new names. Each stops when its successor is a member.
    private func roll(_ old: [ProcessHistory], rounds: Int) {
        guard let process = old.first else {
            if rounds > 1 { roll(history.running, rounds: rounds - 1) }
            return
        }
        guard let name = newName() else { return }
        service.start(name)
        let isMember = { [unowned self] in history.nodes[name]?.isMember == true }
        after(.seconds(20), orWhen: isMember) { [unowned self] in
            service.stop(process.number)
            retired.insert(process.name)
            roll(Array(old.dropFirst()), rounds: rounds)
        }
    }

    private func startDyingNewcomer() -> String {
        guard plan.hasData, let name = newName() else { return Self.nobody }
        let machine = service.history.newMachine(for: name)
        let number = service.start(name, on: machine)
        retired.insert(name)
        let isInFirstCopy = { [unowned self] in
            service.isCopying(number) && history.processes[number].finishedCopies.isEmpty
        }
        after(.seconds(30), orWhen: isInFirstCopy) { [unowned self] in
            if isInFirstCopy() { service.abandon(number) }
        }
        return name
    }

    private func letGoOnAlone(_ last: ProcessHistory) {
        let others = history.running.filter { $0.name != last.name }
        for process in others { service.stop(process.number) }
        retired.formUnion(others.map(\.name) + [last.name])
        let (report, pause) = (dice.one(of: [.zero, lateness]), dice.time(0, 8000))
        after(dice.time(1000, 12_000)) { [unowned self] in
            service.kill(last.number, reportedAfter: report)
            after(pause) { [unowned self] in
                for name in others.map(\.name) where retired.remove(name) != nil {
                    if !history.running.contains(where: { $0.name == name }) { service.start(name) }
                }
            }
        }
    }
}
