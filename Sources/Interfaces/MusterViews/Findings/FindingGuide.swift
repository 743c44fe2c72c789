package import MusterFindings

/// What a kind of finding means. `muster help CODE` and the pages of findings are made from these
/// entries, and from those of `FindingScope`.
package struct FindingGuide: Sendable {
    package let meaning: String
    /// A sentence without a full stop, as `muster status` prints it.
    package let risk: String
    package let action: String

    /// The entry as paragraphs.
    package var text: String { "\(meaning)\n\nAt risk: \(risk).\n\n\(action)" }
}

extension FindingCode {
    package var guide: FindingGuide {
        switch self {
        case .journalDamaged:
            FindingGuide(
                meaning:
                    "Records of Muster's journal are missing, changed, or from a newer release.",
                risk:
                    "Muster decides nothing for the affected clusters; their servers keep running",
                action: "Run `muster verify`. Upgrade this program if a newer release wrote the "
                    + "record. Otherwise restore the log from a backup.")
        case .inputsLost:
            FindingGuide(
                meaning: "Reports or requests were deleted from the log, or are hidden, before a "
                    + "manager has read them.",
                risk: "Muster's picture of the clusters can be out of date",
                action: "Follow the command in the finding. Give the topics a longer retention, so "
                    + "that they outlast an outage of the managers.")
        case .logFull:
            FindingGuide(
                meaning: "The disk of Muster's own log is full.",
                risk: "nothing can be reported, requested or decided",
                action: "Free space on that disk. Muster's programs then continue by themselves.")
        case .kafkaFault:
            FindingGuide(
                meaning:
                    "The brokers of Muster's own log do not serve it, for example because too few replicas are in sync.",
                risk: "events, requests and decisions cannot be written",
                action:
                    "Remove the cause that the finding names. Muster's programs then "
                    + "continue by themselves."
            )
        case .noManager:
            FindingGuide(
                meaning: "No manager runs, or none works on a part of the log.",
                risk: "failed nodes are not replaced, and requests get no answer; the servers do "
                    + "not depend on Muster",
                action:
                    "Start `muster manager`. If one runs, read its output and run `muster doctor`.")
        case .decisionsLate:
            FindingGuide(
                meaning: "A decision has been due for more than 20 seconds.",
                risk: "failed nodes are not replaced, and requests get no answer; the servers do "
                    + "not depend on Muster",
                action: "Check that a manager runs and can write to the log. `muster doctor` names "
                    + "the cause.")
        case .clockBehind:
            FindingGuide(
                meaning: "The clock of the log has gone back.",
                risk: "no deadline passes, so silent nodes are not noticed",
                action:
                    "Correct the clock of the machine with the log, or wait until it has caught "
                    + "up.")
        case .inputsRejected:
            FindingGuide(
                meaning: "A manager has put inputs into quarantine within the last five minutes.",
                risk: "these inputs have no effect, so the membership may be out of date",
                action:
                    "`muster quarantine list` shows the errors. Correct the publisher, and publish "
                    + "the events again.")
        case .decisionTooLarge:
            FindingGuide(
                meaning: "A decision does not fit into one record of the journal.",
                risk: "this decision is never made",
                action: "Divide the groups among several clusters.")
        case .logSettings:
            FindingGuide(
                meaning: "A topic is missing or has unsafe settings, or this user may not read it.",
                risk: "the log can lose decisions",
                action: "`muster topics check` lists what to change.")
        case .managerWarning:
            FindingGuide(
                meaning:
                    "A manager reports a problem of its own, or cannot carry out what a resource "
                    + "in Kubernetes declares.",
                risk: "the manager does not do all that it was set up for",
                action: "Do what the finding says. The manager's output has the details.")
        case .held:
            FindingGuide(
                meaning:
                    "Somebody works on a node. Muster leaves it alone, and does not count on it.",
                risk: "the groups of the node tolerate one failure less",
                action:
                    "A permit ends when the node is back or its owner has finished. Anybody can end a hold with `muster release NODE --claim ID --cluster NAME`."
            )
        case .drained:
            FindingGuide(
                meaning:
                    "Somebody has taken a node of a list out of traffic. A drain does not expire.",
                risk: "the other members get its traffic",
                action:
                    "When the work is done, run `muster release NODE --cluster NAME`. The drain of somebody else also needs `--claim ID`."
            )
        case .nodeUnannounced:
            FindingGuide(
                meaning:
                    "A process sends heartbeats to a list, but its `nodeUp` was lost, or another process has taken its name.",
                risk: "the list does not know that process, its address and its data",
                action:
                    "Restart it, or publish its `nodeUp` again. Stop it if another process should have the name."
            )
        case .nodeDisplaced:
            FindingGuide(
                meaning:
                    "Another node of a list has the address or the disk of a node that counts as up.",
                risk: "the node gets no traffic, and is no source",
                action:
                    "Remove the node if it is gone. If both run, give each its own address and disk."
            )
        case .dataAway:
            FindingGuide(
                meaning:
                    "A member of a list is away that may have the newest data, or that has the last confirmed data.",
                risk: "the members that are up may lack data",
                action:
                    "Start that member. Muster keeps it until a person accepts the loss with the command in the finding."
            )
        case .dataUnconfirmed:
            FindingGuide(
                meaning:
                    "A member of a list has restarted without saying whether it still has its data, or has copied from such a member.",
                risk: "it is the last choice as a source",
                action:
                    "Let its `nodeUp` state `store` or `blank`, or run `muster adopt --identity-of NODE --cluster NAME`."
            )
        case .noReadyMember:
            FindingGuide(
                meaning: "A list has members that are up, but none of them is ready.",
                risk: "services find no member to send traffic to",
                action:
                    "The finding has the reason of each member. End one of these causes, or start another node."
            )
        case .paused:
            FindingGuide(
                meaning: "Somebody has paused automation. Requests still work.",
                risk: "failed nodes are not replaced",
                action:
                    "Wait for the end of the pause, or run `muster resume --cluster NAME`. The pause of somebody else also needs `--claim ID`."
            )
        case .approvalWaits:
            FindingGuide(
                meaning: "The policy lets Muster only propose this kind of change.",
                risk: "the change does not happen until somebody approves it",
                action:
                    "`muster proposals --cluster NAME` lists the changes, with the numbers by which they are "
                    + "approved.")
        case .duplicateNode:
            FindingGuide(
                meaning:
                    "Two processes or disks use the name of one node, for example after a "
                    + "machine was cloned.",
                risk:
                    "two servers could vote under one name, so Muster does not count on this node",
                action: "Stop the wrong agent and its server, and restart the right agent.")
        case .separateGroup:
            FindingGuide(
                meaning: "A server leads a group of its own with the name of a known group, for "
                    + "example because it was started as a new cluster.",
                risk: "clients of that server read and write other data than the rest",
                action: "Decide which group is the right one. The finding has the steps for both "
                    + "answers.")
        case .foreignData:
            FindingGuide(
                meaning: "A node has the data of another cluster, or of a restored backup.",
                risk: "the node does not count towards a majority, and its clients see other data",
                action:
                    "After a restore, accept the data with `muster adopt --identity-of NODE --cluster NAME`. Otherwise start "
                    + "the server with the right data directory, or with an empty one.")
        case .lastCopyMissing:
            FindingGuide(
                meaning:
                    "A node has started with another disk, and its earlier disk has the "
                    + "only copy of a queue or a stream.",
                risk:
                    "that data exists only on the earlier disk, so keep that disk; Muster waits for your decision",
                action: "Mount the earlier disk if it still exists. Otherwise give the data up by "
                    + "name, with the command in the finding.")
        case .diskLost:
            FindingGuide(
                meaning: "A member has started without its data, or with older data.",
                risk: "its groups tolerate one failure less until it has joined again",
                action:
                    "Mount the right disk if it still exists. Otherwise the node joins again as a "
                    + "new member: by itself if the policy allows that, or with the command in the "
                    + "finding.")
        case .wrongServer:
            FindingGuide(
                meaning: "An agent's settings lead to the server of another node or cluster.",
                risk: "Muster does not count on this node",
                action: "Correct the agent's options, or do what the finding says about the server."
            )
        case .serverUnobserved:
            FindingGuide(
                meaning:
                    "An agent cannot question its server, for example because of a password, or a "
                    + "certificate is not valid.",
                risk: "Muster can miss a failure of this server, and cannot change it",
                action:
                    "Correct the setting that the finding names. The agent tries again by itself.")
        case .nodesSilent:
            FindingGuide(
                meaning:
                    "The agents of at least half of the members are silent. The machines "
                    + "may be down, or only cut off from Muster's log.",
                risk: "Muster cannot see these nodes, and removes no node meanwhile",
                action:
                    "Check the machines, and start their agents. If the agents run, their output "
                    + "says why they do not reach the log.")
        case .memberDown:
            FindingGuide(
                meaning: "The agent of a member is silent, and no leader reports contact with its "
                    + "server.",
                risk: "its groups tolerate one failure less",
                action:
                    "Start the machine, its server and its agent. If it is gone for good, start a "
                    + "new node to replace it.")
        case .agentSilent:
            FindingGuide(
                meaning:
                    "The agent of a member is silent, or has never run. Nothing shows that its "
                    + "server has failed.",
                risk: "clients are not affected, but Muster does not count on this node, so it may "
                    + "refuse restarts and changes of others",
                action:
                    "Start the agent. If it runs, its output says why it does not reach the log.")
        case .dataCorrupt:
            FindingGuide(
                meaning: "The engine has found damaged data on a node.",
                risk: "the node can serve wrong data, or the engine refuses writes",
                action: "Follow the finding. Usually the member has to join again with the data of "
                    + "the others.")
        case .diskFull:
            FindingGuide(
                meaning:
                    "The disk of a node, or the space that the engine may use, is full or nearly "
                    + "full.",
                risk: "on a full disk, the engine refuses writes or its server stops",
                action:
                    "Free or add space, and end the engine's alarm if it has one. Where replicas are placed, add a node."
            )
        case .addressWrong:
            FindingGuide(
                meaning:
                    "The engine lists a member at an address where its server does not listen, or "
                    + "two nodes announce one address.",
                risk: "the other members may fail to reach it, so Muster does not count on it",
                action:
                    "Correct the server's settings, or the engine's list with the command in the "
                    + "finding.")
        case .serverDown:
            FindingGuide(
                meaning:
                    "The agent of a node runs, but its server does not. Muster never removes such "
                    + "a node by itself.",
                risk: "its groups tolerate one failure less",
                action:
                    "Start the server, and read its output if it ends again. If it cannot return, "
                    + "use a command from the finding. A RabbitMQ broker with `pause_minority` stops by itself "
                    + "while it reaches no majority of the brokers. Repair the network or start the other brokers; it then resumes."
            )
        case .serverSilent:
            FindingGuide(
                meaning: "A server accepts connections, but does not answer.",
                risk: "its groups tolerate one failure less",
                action:
                    "Restart the server, unless it is still starting. Read the finding first: a server that still votes may need a permit, or may have to wait for other voters."
            )
        case .networkPartition:
            FindingGuide(
                meaning: "Servers run, but cannot reach each other.",
                risk: "a group can lose its majority at the next failure or election",
                action: "Check the routes, the firewalls and the host names between the machines.")
        case .engineAlarm:
            FindingGuide(
                meaning:
                    "The engine or a hook reports a dangerous condition, such as a memory limit.",
                risk: "the server may refuse or block clients, and Muster gives it no new replicas",
                action: "Do what the finding says. It ends when the engine reports it no longer.")
        case .reportContradicted:
            FindingGuide(
                meaning:
                    "Reports about the leader or the members of a group contradict each other.",
                risk: "Muster makes no change that rests on these reports",
                action: "Check that each agent watches its own server. A new election ends a "
                    + "contradiction about the members.")
        case .majorityLost:
            FindingGuide(
                meaning: "A group has no working majority.",
                risk: "clients cannot write until a majority works again, and Muster cannot repair "
                    + "that by itself",
                action:
                    "Start the missing servers with their disks. Only if these are lost, recover "
                    + "the group with the engine's own tools, and run `muster adopt --cluster NAME`."
            )
        case .leaderUnknown:
            FindingGuide(
                meaning: "No leader of a group reports, or no majority confirms it.",
                risk: "the group may be down, and Muster cannot change it",
                action: "Check that the agents and the servers of all its voters run.")
        case .voterUnhealthy:
            FindingGuide(
                meaning: "A voter lags behind its leader, or does not answer it.",
                risk: "its groups tolerate one failure less",
                action:
                    "Check that its server runs, and read its output. A slow disk or network is a "
                    + "common cause.")
        case .voterUnstable:
            FindingGuide(
                meaning:
                    "A voter runs, but has failed too often lately. Proofs do not count it as healthy.",
                risk: "it may fail again, and changes or stops of other nodes can be refused",
                action:
                    "Find the cause in the output of its server and its agent. The node counts again "
                    + "at most half an hour after its last failure.")
        case .leaderUnstable:
            FindingGuide(
                meaning:
                    "A group has had four or more elections, each less than six leases after the one before. "
                    + "Elections during a hold of the leader or a change of the group do not count.",
                risk: "writes pause or time out during each election",
                action:
                    "Look for a slow disk, a high load or lost packets on its voters. If these are "
                    + "normal, raise the engine's election timeout.")
        case .copiesMissing:
            FindingGuide(
                meaning:
                    "A queue or a stream that the engine places itself has fewer working copies "
                    + "than it should.",
                risk: "it tolerates fewer failures than its settings ask for",
                action:
                    "Wait while copies catch up. If the engine has placed too few, add a server "
                    + "or lower the number.")
        case .removalsSuspended:
            FindingGuide(
                meaning: "So many nodes fell silent at once that Muster itself may be cut off.",
                risk: "no failed node is removed meanwhile",
                action: "Check the connections of the agents and the manager to the log. Removals "
                    + "resume by themselves.")
        case .removalBlocked:
            FindingGuide(
                meaning: "A node should leave, but a rule forbids that.",
                risk: "the node stays a member",
                action:
                    "Usually the group would become too small, and a new node helps. The finding "
                    + "has the requests that would be accepted.")
        case .changeStuck:
            FindingGuide(
                meaning: "A join, a removal or a move does not finish without help.",
                risk: "the change does not finish, and can keep other changes waiting",
                action:
                    "Remove the cause that the finding names. Muster tries again by itself. If it has "
                    + "given a join or a removal up for now, `muster retry NODE --cluster NAME` repeats it at once."
            )
        case .nodeAvoided:
            FindingGuide(
                meaning:
                    "Copies or leaderships have failed on a node, so it gets none for a while.",
                risk: "the other nodes have more of the replicas or leaders",
                action: "Remove the cause that the finding names. Muster then tries the node again."
            )
        case .diskStaysFull:
            FindingGuide(
                meaning:
                    "A disk is nearly full, and none of its replicas can move to another node.",
                risk: "the disk fills up, and the engine refuses writes",
                action: "Free or add space, or add a node in the same zone.")
        case .tooFewVoters:
            FindingGuide(
                meaning: "A group has fewer voters than it had, or than the policy wants.",
                risk: "it tolerates fewer failures",
                action:
                    "Add a node. If the smaller size is intended, run `muster adopt --cluster NAME`. "
                    + "If the policy wants more voters, lower its `--voters-min` or `--replicas` too."
            )
        case .fragileGroup:
            FindingGuide(
                meaning:
                    "A group works, but its size or its zones let it survive fewer failures than "
                    + "it could.",
                risk: "it survives fewer failures than it could",
                action: "Use three or five voters, in at least three zones.")
        case .weakerProof:
            FindingGuide(
                meaning:
                    "The engine or its hooks do not report all values that Muster's checks can "
                    + "use.",
                risk: "Muster allows less, and notices some faults later",
                action:
                    "Nothing has to be done for the shipped hooks. Your own hooks can print the "
                    + "values that the finding names.")
        case .nodeWarning:
            FindingGuide(
                meaning:
                    "An agent warns of something that will matter later, such as a certificate "
                    + "that expires.",
                risk: "a later start or change can fail",
                action: "Do what the finding says.")
        case .nodeOutside:
            FindingGuide(
                meaning: "A node is no member, and will not become one by itself.",
                risk: "the node does not help its cluster",
                action:
                    "Add it with `muster add NODE --cluster NAME` if it should be a member. Otherwise stop its "
                    + "agent.")
        case .groupGone:
            FindingGuide(
                meaning: "No member has a group any more, but nobody has reported its deletion.",
                risk: "the group can keep its nodes from stopping",
                action: "If it was deleted, publish that with the command in the finding.")
        case .listSuspended:
            FindingGuide(
                meaning:
                    "The members follow from events, but Muster cannot trust its list: "
                    + "the log was restored from a backup, or a member has stated `groups` "
                    + "in an event.",
                risk: "the list of members does not change by itself",
                action:
                    "Follow the steps in the finding. `muster adopt --cluster NAME` then confirms the list."
            )
        case .noServer:
            FindingGuide(
                meaning: "Agents run, but no server has formed the cluster yet.",
                risk: "the cluster serves no clients",
                action:
                    "Start the first server by hand. Muster never founds a Raft group. A service without Raft needs no agent: it publishes `nodeUp` in a cluster of its own."
            )
        }
    }
}
