internal import MusterModel
internal import MusterWire

/// What schedules must reach: every kind of event and every refusal, except those that this kind of
/// world cannot produce, each with the reason.
package enum WorldReach {
    package static let events = Event.cases.values.compactMap { event -> String? in
        // All clusters of a world use Raft.
        if case .list = event { nil } else { "\(event.kind)" }
    }

    package static let refusals = Refusal.Code.allCases.filter { !ofMemberLists.contains($0) }.map(
        \.rawValue)
    private static let ofMemberLists: [Refusal.Code] = [
        .noSource, .ownData, .otherData, .outage, .lastCopy, .excluded, .restored, .raftReported,
        .copyFailed, .onlyForRaft,
    ]

    /// Why a kind of event cannot occur.
    package static let eventsOutside = [
        "clusterForgotten": "nobody begins a cluster of a world by mistake",
        "addressAsked": "no server of a world moves",
        "addressSettled": "no server of a world moves",
        "acceptedRisksEnded": withCopies,
        "copiesGivenUp": withCopies,
        "copiesMissed": withCopies,
        "settingsChanged": "no engine of a world reports settings",
        "inventoryChanged": withCopies,
        "majorityPrevailed": withLiars,
        "overrulingEnded": withLiars,
        "moveEnded": "only worlds with --placed have moves",
        "moveStarted": "only worlds with --placed have moves",
        "nodeDrained": "only worlds with --placed have moves",
        "nodeGroupsAdded": "the groups of a node fit into its announcement",
        "nodeWentAway": withStops,
        "permitChanged": withStops,
        "serverSeen": withStops,
        "holdEnded": withStops, "pauseEnded": withStops,
        "stopAllowed": withStops,
        "sizeObserved": "no agent of a world reports space",
        "spaceObserved": "no agent of a world reports space",
    ].merging(old(OldEvent.kinds)) { own, _ in own }

    /// Why a refusal cannot occur.
    package static let refusalsOutside = [
        "allVotersNeeded": "no engine of a world adds only where every voter is there",
        "changed": "people of a world ask for what they want at any version",
        "evidenceMissing": "only the engines of worlds with --weak lack evidence",
        "copiesMissing": withCopies,
        "copiesPending": withCopies,
        "protectedCopy": withCopies,
        "protectedQuorum": withCopies,
        "vetoed": "no engine of a world has a check of its own",
        "notReported": withStops,
        "permitEnded": withStops,
        "wrongPermit": withStops,
        "unclearClaim": withStops,
        "unfit": "no engine of a world reports settings",
        "nameTaken": "the operators of a world share one user",
        "isLeader": "who leads already has what was wished for: the request is done",
        "noSpare": "no copy of a world stops the writes of a group",
        "votersMax": "no world has more nodes than its groups may have voters",
        "notSeeded": "every engine of a world has learners: nobody is added as a voter",
    ].merging(old(Refusal.Code.old.map(\.rawValue))) { own, _ in own }

    private static let withLiars = "only worlds with --liars are sure to have false reports"
    private static let withStops = "only the operators of worlds with --stops ask for permits"
    private static let withCopies = "only the engines of worlds with --copies have protected groups"

    private static func old(_ names: [String]) -> [(String, String)] {
        names.map { ($0, "only journals of earlier versions have it") }
    }
}
