import MusterModel

// The settings in which servers have to agree.
extension Sample {
    static let settings = [
        EngineSetting("accounts", .names(value: ["APP", "SYS"], contains: ["APP"])),
        EngineSetting("quota", .limit(value: 8000, atLeast: 4096)),
        EngineSetting("release", .release(value: "3.5.30", atLeast: "3.5")),
    ]

    static let settingsReport: GroupsReport = {
        var report = GroupsReport(observer: identity, groups: [])
        report.settings = settings
        return report
    }()

    static let upWithSettings: NodeUp = {
        var up = upLeast
        up.settings = settings
        return up
    }()

    static let releasePatch: PolicyPatch = {
        var patch = PolicyPatch()
        patch.releaseMin = "3.5.16"
        return patch
    }()

    static let settingsEvents: [Event] = [
        .node(.started(upWithSettings, replaced: nil)), .node(.settingsChanged(n3, settings)),
    ]

    static let settingsState: ClusterState = {
        var state = inventoryState
        state.nodes[n1]?.settings = settings
        state.nodes[n1]?.refused = .unfit(
            n1, [EngineSetting("quota", .limit(value: 2000, atLeast: 4096))], "3.5.16")
        state.policy = releasePatch.applied(to: Policy())
        return state
    }()
}
