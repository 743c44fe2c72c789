/// The words that people know from kubectl, etcdctl and Consul.
enum ForeignCommands {
    /// The command of Muster for each word, or pair of words.
    static var all: [String: String] {
        let words = [
            "status": [
                "health", "info", "cluster-info", "top", "endpoint", "alarm", "operator autopilot",
            ],
            "nodes": ["get", "list", "ls", "catalog"],
            "node": ["describe", "show", "inspect"],
            "groups": ["get groups", "operator raft"],
            "clusters": ["get clusters", "catalog datacenters"],
            "members": ["member", "get members", "peers"],
            "log": ["history", "events", "logs", "get events", "monitor"],
            "verify": ["audit"],
            "help": ["explain"],
            "add": ["join", "create", "member add"],
            "remove": ["delete", "del", "rm", "leave", "force-leave", "member remove"],
            "promote": ["member promote"],
            "transfer": ["move-leader"],
            "hold": ["cordon", "maint", "taint"],
            "release": ["uncordon", "undrain", "unhold"],
            "drain": ["evict"],
            "resume": ["unpause"],
            "configure": ["apply", "edit", "set", "patch", "scale"],
            "upgrade": ["rollout", "restart"],
            "backup": ["snapshot"],
            "restore": ["snapshot restore"],
        ]
        return Dictionary(
            uniqueKeysWithValues: words.flatMap { command, words in words.map { ($0, command) } })
    }
}
