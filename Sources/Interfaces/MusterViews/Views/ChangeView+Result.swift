internal import MusterCommandLine
internal import MusterCore
package import MusterModel
package import MusterState
internal import MusterVerdicts

extension ChangeView: ResultObject {
    /// Why it does not continue, and when it is tried again.
    var trouble: (refusal: Refusal?, retry: Timestamp?) {
        switch record.phase {
        case .active: (nil, GroupStep.all(of: self).compactMap(\.nextAttempt).min())
        case .old(let old): (old.refusal, nil)
        case .stalled(let refusal, let retry): (refusal, retry)
        }
    }

    private var firstWait: String? { GroupStep.all(of: self).lazy.compactMap(\.reason).first }

    package static let form = ResultForm(
        subjectForm.members + phaseForm.members + progressForm.members)

    /// What is changed, and why.
    static let subjectForm = ResultForm<ChangeView>([
        .init("node", "the node that is changed") { $0.record.node },
        .init("kind", "the kind of change", title: "change") { $0.record.kind },
        .init("newcomer", "the new node of a replacement", title: "new node") {
            $0.record.newcomer?.node
        },
        .init("reason", "the reason of the change") { $0.record.reason },
        .init("principal", "the requester", title: "requested by") { $0.record.principal },
        .init("began", "the start of the change") { $0.record.began },
    ])

    private static let phaseForm = ResultForm<ChangeView>([
        .init(
            "phase", "the state of the change",
            tones: ["stalled": .bad, OldPhase.outputName: .warning]
        ) { $0.record.phase },
        .init("trouble", "the reason why the change does not continue", path: "sentence") {
            $0.trouble.refusal
        },
    ])

    /// What happens next.
    static let progressForm = ResultForm<ChangeView>([
        .init("retry", "the time of the next attempt", title: "next attempt") { $0.trouble.retry },
        .init("wait", "what the first step that waits is waiting for", .hidden) { $0.firstWait },
        .init("waitLabel", "the same for people", title: "waits for") {
            $0.firstWait.map(Messages.withCodeBeside)
        },
        .init("steps", "the current step of each group", .table(nil)) { GroupStep.all(of: $0) },
    ])
}

/// The current step of a change in one group, or of the node as a whole.
package struct GroupStep: ResultObject {
    package let group: GroupID?
    package let step: Step
    /// What it waits for now; nil if it does not wait, or if that is not known.
    var wait: String?

    /// The step of the node as a whole comes first.
    package static func all(of change: ChangeView) -> [GroupStep] {
        (change.nodeLevelStep.map {
            [GroupStep(group: nil, step: $0, wait: change.nodeLevelWaitDescription)]
        } ?? [])
            + change.steps.map {
                GroupStep(group: $0.key, step: $0.value, wait: change.waitDescriptions[$0.key])
            }
    }

    /// When its failed command may be repeated; nil if none has failed, or the next one is on its way.
    fileprivate var nextAttempt: Timestamp? {
        step.phase == .ready && step.attempt > 1 && step.blocked == nil ? step.notBefore : nil
    }

    private var obstacle: Refusal? {
        if case .failed(let refusal) = step.phase { refusal } else { step.blocked }
    }

    /// Without the evidence, the step itself tells as much as it can.
    fileprivate var reason: String? {
        wait ?? obstacle.map(\.sentenceWithCode)
            ?? step.outstanding.map(AwaitedMessage(state: nil).sentence)
    }

    package static let form = ResultForm<GroupStep>([
        .init("group", "the group; absent: the node as a whole") { $0.group },
        .init("step", "the kind of step") { $0.step.name },
        .init("phase", "the state of the step", tones: ["inDoubt": .warning, "failed": .bad]) {
            $0.step.phase
        },
        .init("since", "the start of the step") { $0.step.since },
        .init("attempt", "the number of the attempt, from 1") { $0.step.attempt },
        .init("command", "the command in progress", .wide) { $0.step.outstanding?.id },
        .init("executor", "the node whose agent carries the command out") {
            $0.step.outstanding?.command.executor.node
        },
        .init("waitsFor", "the last recorded obstacle of the step", .hidden) { $0.obstacle },
        .init("wait", "why the step waits or has failed", .hidden) { $0.reason },
        .init("waitLabel", "the same for people", title: "waits for") {
            $0.reason.map(Messages.withCodeBeside)
        },
    ])
}

extension ClusterSnapshot {
    /// Everything in progress, with what each step waits for.
    package var changes: [ChangeView] {
        let (verdicts, words) = (verdicts, WaitWords(state, at: now, named: nil))
        return state.allChangeViews.map { change in
            var change = change
            for each in GroupStep.all(of: change) {
                let own = state.seats.of(each.group).filter { change.record.joins($0.node) }
                let seat = own.first { $0.step.name == each.step.name }
                let wait = seat.flatMap(verdicts.wait(of:)).map {
                    words.sentenceWithCode($0, in: each.group)
                }
                if let group = each.group {
                    change.waitDescriptions[group] = wait
                } else {
                    change.nodeLevelWaitDescription = wait
                }
            }
            // No seat waits for the copies that the engine makes up at the end of a change.
            if let wait = verdicts[.change(change.node)].wait, wait.refusal?.code == .copiesPending
            {
                change.nodeLevelStep = Step(name: .catchUp, since: change.record.began)
                change.nodeLevelWaitDescription = words.sentenceWithCode(wait, in: nil)
            }
            return change
        }
    }
}
