internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState

/// The sentences for the symptoms of a whole cluster, and for the causes that nobody reports.
struct ClusterWords {
    let context: SymptomWords

    private var nodes: [NodeID] { context.symptom.nodes }

    func wording(_ condition: ClusterCondition) -> Wording {
        switch condition {
        case .frozen(let refusal):
            Wording(
                "removals are frozen: \(refusal.sentence)",
                [.guess("check that the agents reach Muster's log")])
        case .thawing:
            Wording(
                "removals are frozen for at most \(Messages.length(context.state.lease)) more, because half of the members were silent until just now",
                [.guess("wait")])
        case .blind(let refusal):
            Wording(
                "removals are blocked: \(refusal.sentence)",
                [.guess("check the manager's connection to the log")])
        case .noNodeIsUp: Wording("no node is up", [.guess("start their agents")])
        case .noServer: Wording(Messages.firstServer(of: context.state))
        case .paused(let pause):
            Wording(
                "automation is paused \(SymptomWords.until(pause))",
                context.requests,
                detail:
                    "Muster begins no change by itself, but still carries out requests. Ask \(pause.owner) before you end the pause"
            )
        case .proposals(let first, let others):
            Wording(
                "proposed: \(Messages.asked(first.action, inList: context.state.hasMemberList))"
                    + (others > 0 ? ", and \(others) more" : ""),
                [
                    "`\(CommandText("proposals", of: context.named))` lists the changes that wait for an approval\(Messages.preview(first, in: context.named))"
                ])
        case .decisionOverdue(let delay):
            Wording(
                "no manager makes decisions for \(context.state.id), so the states of its nodes may be out of date: a decision is overdue for more than "
                    + Messages.length(delay),
                [
                    .guess(
                        "if none runs, start a manager with `muster manager`; otherwise `muster doctor` names the cause"
                    )
                ])
        case .sharedAddress(let address):
            Wording(
                "nodes \(nodes.spaced) announce the same address, \(address)",
                ["correct the wrong ones"])
        case .avoided(let node): Wording(node.sentence)
        case .diskNearlyFull(let node, let space): Wording(Messages.fullDisk(of: node, space))
        case .diskStaysFull(let node, let space, let obstacle):
            SpaceWords(node: node, space: space).wording(obstacle)
        }
    }

    func wording(_ cause: InferredCause) -> Wording {
        switch cause {
        case .manySilent(let members):
            Wording(
                "the agents of \(nodes.count == members ? "all" : "\(nodes.count) of \(members)") members are silent: "
                    + Messages.brief(nodes.map(\.text)),
                [
                    "check these machines, and start the agents and servers that do not run",
                    "if the agents run, check that they reach Muster's log",
                    "if a machine is lost for good, bring the other agents back first. Its own finding then shows how to replace it, and you can repeat a request that was refused meanwhile",
                ],
                detail: nodes.contains { context.state.nodes[$0]?.agent.isHeard == true }
                    ? "an agent is Muster's process beside a server; the servers may still work. No manager has recorded the silence yet. Managers and agents can be started in any order"
                    : nil)
        case .partition(let links):
            Wording(
                "the network is partitioned: \(Self.words(links)), although the servers run",
                ["check the routes, the firewalls and the host names between these machines"],
                detail: nodes.count == 1 && links.count == 1
                    ? "\(nodes.spaced) is the one that is left out, so begin there. It may be cut off from the other servers too, whose agents report that later"
                    : nil)
        case .misplacedAgents: misplacedAgents
        case .lostData where nodes.count > 1:
            Wording(
                "\(nodes.spaced) have started without the data that they had",
                [
                    "on each machine whose earlier disk still exists, stop the server and the agent, mount the disk, and start both"
                ])
        case .lostData(let isBeingRepaired):
            Wording(
                "\(nodes.spaced) has started without the data that it had",
                [
                    isBeingRepaired
                        ? "wait, and do not start its server by hand: Muster is giving it the data of the others"
                        : Remedy.mountEarlierDisk
                ] + context.requests)
        }
    }

    private var misplacedAgents: Wording {
        var wording = Wording(
            "on \(nodes.spaced), the agent has started with another data directory or without its own files, but the server still works as the earlier member",
            [
                "leave the server running, and restart the agent with the --data that it had before"
            ])
        wording.risk = FindingCode.agentSilent.guide.risk
        return wording
    }

    private static func words(_ links: [InferredCause.Link]) -> String {
        let common = links[0].ends.first { node in links.allSatisfy { $0.ends.contains(node) } }
        guard let common, links.count > 1 else {
            return "there is no contact between "
                + Messages.brief(links.map { $0.ends.map(\.text).joined(separator: " and ") })
        }
        return "\(common) is cut off from "
            + Messages.brief(links.flatMap(\.ends).filter { $0 != common }.map(\.text))
    }
}
