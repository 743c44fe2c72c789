internal import MusterModel

/// Judges what Muster's commands and decisions do to the copies of `SimulatedStreams`.
struct CopyJudge {
    /// How long a report about a copy may take to reach a manager's command, without faults.
    private static let reportDelay = Duration.seconds(6)

    /// The streams that an agent's report has brought into the journal.
    private var reported: Set<String> = []
    /// The streams of which a person has given up the last copy. An older one is worth no more.
    private var givenUp: Set<String> = []
    /// A change that has ended while the engine was still making up its copies.
    private(set) var earlyEnd: Breach?

    /// The truth about the streams at one moment.
    struct Scene {
        let streams: [SimulatedStreams.Stream]
        /// The disk of each member of the group that holds them.
        let hosts: SortedMap<NodeID, StoreID>
        let state: ClusterState
        let options: ScheduleOptions
        let now: Timestamp
    }

    /// The breach if the command makes the engine drop a copy that its stream cannot do without, and no
    /// person has named that stream.
    func breach(by command: Command, in scene: Scene) -> Breach? {
        guard command.action == .removeMember else { return nil }
        let node = command.node
        for stream in scene.streams
        where stream.nodesWithCurrentCopy.contains(node)
            && stream.copies[node]?.store == command.store
        {
            if command.risks.covers(Harm(.loss, kind: "stream", names: [stream.name])) { continue }
            // Muster cannot know of a stream that neither a report nor the engine's check names.
            let isKnown =
                reported.contains(stream.name)
                || scene.options.hasNewStreams && stream.copies.count == 1
            if stream.nodesWithCurrentCopy == [node], isKnown, !givenUp.contains(stream.name) {
                return Breach(
                    .lastCopiesStay, "\(node) leaves with the last copy of \(stream.name)")
            }
            if let target = longFilledCopy(of: stream, besides: node, in: scene) {
                return Breach(
                    .copiesAreMadeUp, "\(node) leaves while \(target) is filling \(stream.name)")
            }
        }
        return nil
    }

    /// Notes which streams Muster has been told of, and judges the end of removals and replacements.
    mutating func note(_ event: Event, before: ClusterState, in scene: Scene) {
        if case .node(.inventoryChanged(_, let inventory)) = event {
            reported.formUnion(inventory.protected.flatMap(\.names))
        }
        if case .node(.copiesGivenUp(_, let waiver)) = event {
            givenUp.formUnion(waiver.disks.flatMap(\.groups).flatMap(\.names))
        }
        guard case .node(.removed(let node, let store, _)) = event, before.tombstones[store] == nil,
            before.changes[node]?.requests.isEmpty == false
        else { return }
        for stream in scene.streams {
            guard let target = longFilledCopy(of: stream, besides: node, in: scene) else {
                continue
            }
            earlyEnd = Breach(
                .copiesAreMadeUp, "\(node) is removed while \(target) is filling \(stream.name)")
        }
    }

    /// A node that stays, and has been filling a copy for so long that Muster must know; nil if none has.
    private func longFilledCopy(
        of stream: SimulatedStreams.Stream, besides node: NodeID, in scene: Scene
    ) -> NodeID? {
        guard scene.options.hasOnlyRecentReports, stream.nodesWithCurrentCopy.count < stream.wanted
        else {
            return nil
        }
        return stream.copies.first { target, copy in
            target != node && copy.lag > .zero && scene.now - copy.since > Self.reportDelay
                && scene.state.changes[target]?.kind.removesMember != true
                && scene.hosts[target] == copy.store
        }?.key
    }
}

extension ScheduleOptions {
    /// Whether nothing stops a server or an agent, and nothing hides a report.
    fileprivate var hasOnlyRecentReports: Bool {
        faults.isEmpty && planned.isEmpty && stoppingOperators == 0 && liars == nil
    }
}
