package import MusterModel
internal import MusterWire

extension Messages {
    /// Returns a sentence for a fact that caused a decision.
    package static func sentence(_ fact: Fact) -> String {
        switch fact {
        case .nodeUp(let up): "\(up.identity.node.text) reports that it is up"
        case .nodeGroups(let who, _, let listed):
            "\(who.node.text) lists \(listed.difference)"
        case .lifecycle(let event): ListSentences.sentence(event)
        case .nodeStopping(let who): "\(who.node.text) reports that it stops"
        case .nodeReportedDown(let opinion):
            "\(opinion.observer.text) reports that \(opinion.node.text) is down"
        case .nodeReportedUp(let opinion):
            "\(opinion.observer.text) reports that \(opinion.node.text) is up"
        case .nodeLeaving(let who, _): "\(who.node.text) asks to be removed"
        case .groupObserved(let report) where report.groups.isEmpty:
            "\(report.observer.node.text) reports on itself"
        case .groupObserved(let report): "\(report.observer.node.text) reports on its groups"
        case .groupDeleted(let who, let group, _):
            "\(who.node.text) reports that \(group.text) is deleted"
        case .syncStarted(let who, let group, let source):
            "\(who.node.text) is copying \(group.text) from \(source.text)"
        case .synced(let who, let group, let index, _):
            "\(who.node.text) has the data of \(group.text) up to entry \(index)"
        case .syncFailed(let who, let group, let reason, _, _):
            "\(who.node.text) could not copy \(group.text): \(reason)"
        case .commandSucceeded(let report):
            "\(report.executor.node.text) carried out command \(report.command)" + detail(report)
        case .commandFailed(let report, let failure):
            "\(report.executor.node.text) did not carry out command \(report.command): "
                + words(failure) + detail(report)
        case .commandOutcomeUnknown(let report):
            "\(report.executor.node.text) does not know the outcome of command "
                + "\(report.command)" + detail(report)
        }
    }

    private static func detail(_ report: CommandReport) -> String {
        report.detail.isEmpty ? "" : ", \"\(report.detail)\""
    }

    /// A request after "requests:".
    package static func asked(_ action: Request.Action) -> String {
        switch action {
        case .configure(let patch): "configure the policy" + PolicyMembers.words(patch)
        case .add(let node, let role, _, _): "add \(node.text) as \(role.rawValue)"
        case .remove(let node): "remove \(node.text)"
        case .promote(let node): "promote \(node.text) to a voter"
        case .demote(let node): "demote \(node.text) to a learner"
        case .transfer(let group, let node):
            "transfer the leadership of \(group.text) to \(node.text)"
        case .replace(let node, let newcomer):
            "replace \(node.text)" + (newcomer.map { " with \($0.text)" } ?? "")
        case .cancel(let node): "cancel the change of \(node.text)"
        case .extend(let node, let by): "postpone the removal of \(node.text) by \(length(by))"
        case .named(let name, let action): "\(asked(action)) (\(name.text))"
        case .permit(let node, _): "permit the stop of \(node.text)"
        case .finish(let node, _, _): "finish the work on \(node.text)"
        case .hold(let node, let lasting): "hold \(node.text) for \(length(lasting))"
        case .release(let node): "release \(node.text)"
        case .cancelMove(let group): "cancel the move of \(group.text)"
        case .place: "start the moves that placement wants"
        case .readdress(let node): "correct the address of \(node.text)"
        case .drain(let node): "move the replicas of \(node.text) to other nodes"
        case .move(let group, let old, let new):
            "move the replica of \(group.text) from \(old.text) to \(new.text)"
        case .pause(let lasting): "pause automation for \(length(lasting))"
        case .resume: "end the pause of automation"
        case .retry(let node): "retry the stalled change of \(node.text)"
        case .approve(let proposal): "approve proposal \(proposal)"
        case .adopt(let node):
            "accept the observed state"
                + (node.map { ", and the identity of the data of \($0.text)" } ?? "")
        case .forget(let node): "forget " + (node?.text ?? "the cluster")
        }
    }

    /// The same for either kind of cluster.
    package static func asked(_ action: Request.Action, inList: Bool) -> String {
        inList ? ListSentences.asked(action) : asked(action)
    }

    /// The same for a whole request, which may be about a permit.
    static func asked(in request: Request) -> String {
        guard case .extend(let node, let by) = request.action, request.permit != nil else {
            return asked(request.action)
        }
        return "extend the permit of \(node.text) by \(length(by))"
    }
}

extension ListedGroups {
    /// How it changes a list, in words.
    var difference: String {
        let (more, fewer) = (
            counted(groups.count, "more group"), counted(gone.count, "group") + " less"
        )
        return gone.isEmpty ? more : groups.isEmpty ? fewer : "\(more) and \(fewer)"
    }
}
