import MusterViews

extension EtcdStory {
    static let parts: [DemoPart<EtcdStory>] = [
        DemoPart(
            "form", members: 0,
            "three etcd servers start, each with an agent; Muster detects them and changes nothing"
        ) { try await $0.form() },
        DemoPart(
            "join",
            "two servers are added at the same time; each becomes a learner first, then starts, "
                + "and becomes a voter when it has caught up"
        ) { try await $0.join() },
        DemoPart(
            "restart",
            "all servers restart one after another, each within the removal delay; nothing changes"
        ) { try await $0.restart() },
        DemoPart(
            "return", members: 4,
            "one machine is lost and returns within the removal delay; its removal is cancelled"
        ) { try await $0.returnInTime() },
        DemoPart(
            "lose", members: 4,
            "a server and its agent are killed; the member is removed after its deadline, not "
                + "before"
        ) { try await $0.lose() },
        DemoPart(
            "leader", members: 4,
            "an operator removes the leader; its leadership is transferred first"
        ) { try await $0.removeLeader() },
        DemoPart(
            "replace",
            "a lost machine returns with its name and an empty disk; the member of the old disk is "
                + "removed, and the new disk joins"
        ) { try await $0.replace() },
        DemoPart(
            "manager",
            "the manager is killed during a join; the next manager continues the join"
        ) { try await $0.killManager() },
        DemoPart(
            "agent",
            "an agent is killed during a command; after its restart it starts no command twice"
        ) { try await $0.killAgent() },
        DemoPart(
            "two", members: 5,
            "two machines are lost at the same time, one of them the leader; both are removed "
                + "after the delay, one after the other"
        ) { try await $0.loseTwo() },
        DemoPart(
            "drift", members: 4, usesControl: true,
            "an operator removes a member and adds another one with etcdctl; Muster reports this, "
                + "accepts it and adds nobody again"
        ) { try await $0.drift() },
        DemoPart(
            "silence",
            "the log is unavailable for longer than all deadlines; nobody is removed when it is "
                + "available again"
        ) { try await $0.silence() },
    ]
}
