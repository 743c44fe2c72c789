internal import MusterRuntime
package import MusterValues

/// What the manager has last published about the present start of the local node.
package struct OwnStanding: Equatable, Sendable {
    let node: Membership.Node
    let store: StoreID
    let start: Incarnation
    let sequence: SequenceNumber

    package init(
        _ node: Membership.Node, store: StoreID, start: Incarnation, sequence: SequenceNumber
    ) {
        (self.node, self.store, self.start, self.sequence) = (node, store, start, sequence)
    }

    /// Whether the node is a member, or on its way in or out.
    var takesPart: Bool { node.standing != .known && node.standing != .removed }
}

/// What a `LocalNode` does in every kind of cluster: it tells its service of the members, and asks to leave.
package struct NodeSession: Sendable {
    struct State {
        /// Nil until there is a record about the present start.
        var own: OwnStanding?
        /// Nil until the first start was answered.
        var membership: Membership?
        /// Whether the node has said `nodeUp`.
        var hasStarted = false
        /// Whether the list knows it as a member with the data that it has; nil until the log was read.
        var hasCompleteData: Bool?
        /// Whether that was so when the node last heard from its list.
        var hadCompleteData = false
        var hasEnded = false
    }

    /// What a node of a list says at its end.
    struct Farewell {
        var reason = "its service stops"
        var leaves = false
    }

    enum Departure {
        case staying, wanted, done
    }

    let cluster: ClusterID
    let link: LogLink
    let logger: Logger
    package let node: Node
    let name: NodeID
    let labels: Labels
    /// Nil if the node keeps no data.
    let folder: DataFolder?
    let state = Watched(State())
    let departure = Watched(Departure.staying)
    let farewell = Watched(Farewell())
    /// Why the service wants no traffic; nil if it does.
    let unreadyReason = Watched<String?>(nil)

    init(_ node: Node, in cluster: ClusterID, link: LogLink, logger: Logger) async throws {
        (self.node, self.cluster, self.link, self.logger) = (node, cluster, link, logger)
        name = try node.checkedName()
        labels = try node.checkedLabels()
        folder = node.keepsData ? try await DataFolder.open(node.data) : nil
    }

    /// Ends when the task is cancelled or the node has left. The node has announced its stop by then.
    func run(_ service: any ClusterService) async throws {
        if let driven = service as? any DrivenService, let feed = link.feed {
            folder?.release()
            try await driven.driver.run(self, feed)
            // The service has yet to stop. If another process has been quicker, that cannot be undone.
            _ = try? await folder?.lockAgainIfDisplaced()
            return
        }
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { try await ListNode(session: self, service: service).run() }
            tasks.addTask { try await tell(service, stopsAfterRemoval: true) }
            while try await tasks.next() != nil { tasks.cancelAll() }
        }
    }

    func close() async {
        await link.feed?.close()
        folder?.release()
        state.update { $0 = State(hasEnded: true) }
    }

    /// Takes a record about the present start, and the membership that contains it.
    package func show(_ own: OwnStanding, in membership: Membership) {
        state.update { ($0.own, $0.membership) = (own, membership) }
    }

    /// Notes that there is no record about the present start.
    package func awaitAnswer() { state.update { $0.own = nil } }

    /// Tells the service of each new membership, until the task is cancelled.
    package func tell(_ service: any ClusterService, stopsAfterRemoval: Bool) async throws {
        var told: Membership?
        while let membership = await state.first(where: {
            $0.membership.map { told?.isLike($0) != true } ?? false
        })?.membership {
            await service.membersChanged(to: membership)
            let wasMember = told?.node(node.name)?.rank != nil
            if stopsAfterRemoval, wasMember, membership.node(node.name)?.rank == nil {
                try await service.stop()
            }
            told = membership
        }
    }

    /// Returns when the node has left, or the task is cancelled.
    ///
    /// - Parameter ask: publishes the wish with this reason. The wish belongs to one start, so each new
    ///   start repeats it.
    package func leaveWhenWanted(_ ask: (String) -> Void) async {
        guard await departure.first(where: { $0 == .wanted }) != nil else { return }
        var (asked, last): (OwnStanding?, OwnStanding?)
        while let own = await state.first(where: { $0.own != nil && $0.own != last })?.own {
            last = own
            guard let before = asked, before.store == own.store, before.start == own.start else {
                asked = own
                ask("its service has asked to leave")
                continue
            }
            if own.sequence > before.sequence, !own.takesPart {
                return departure.update { $0 = .done }
            }
        }
    }
}
