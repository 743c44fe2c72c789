internal import MusterList
internal import MusterListMessages
internal import MusterRuntime
internal import MusterValues

/// Runs the steps of a copy in the service, one at a time, and publishes their outcome.
struct NodeCopier {
    private let session: NodeSession
    private let service: any ClusterService
    private let publisher: NodePublisher
    private let mailbox: Mailbox<ListNodeLoop.Input>
    private var running: (id: CommandID, task: Task<Void, Never>)?

    init(
        _ session: NodeSession, _ service: any ClusterService, _ publisher: NodePublisher,
        _ mailbox: Mailbox<ListNodeLoop.Input>
    ) {
        (self.session, self.service, self.publisher, self.mailbox) = (
            session, service, publisher, mailbox
        )
    }

    /// The command of the running step; nil if there is none.
    var command: CommandID? { running?.id }

    /// The first step, which leaves the node's data alone.
    mutating func fetch(_ order: NodeStart.Order, in start: NodeStart) {
        let task = Task { [self] in
            do {
                try await service.fetch(from: source(of: order))
                mailbox.send(.fetched(order))
            } catch {
                fail(order, in: start, with: error)
                mailbox.send(.copyEnded(order.id))
            }
        }
        running = (order.id, task)
    }

    /// The second step, which replaces the node's data.
    mutating func copy(_ order: NodeStart.Order, in start: NodeStart, marker: CopyMarker) {
        let task = Task { [self] in
            do {
                try await service.copy(from: source(of: order))
                try await marker.write(service.hasData ? .settled : .empty)
                var synced = start.event(.synced, of: session.name)
                synced.command = order.id
                publisher.say(synced)
            } catch {
                fail(order, in: start, with: error)
            }
            mailbox.send(.copyEnded(order.id))
        }
        running = (order.id, task)
    }

    func fail(_ order: NodeStart.Order, in start: NodeStart, with error: any Error) {
        let reason = (error as? CommandRefusal)?.reason ?? "\(error)"
        var failed = start.event(.syncFailed, of: session.name, reason: reason)
        failed.command = order.id
        publisher.say(failed)
        if Task.isCancelled { return }
        session.logger.warning(
            "the copy from \(order.order.source) has failed, and the list will order another: \(reason)"
        )
    }

    /// Cancels the running step, and waits until the service has ended it.
    mutating func end() async {
        guard let task = running.take()?.task else { return }
        task.cancel()
        await task.value
        publisher.heartbeat.update { $0?.copies = [] }
    }

    private func source(of order: NodeStart.Order) -> CopySource {
        CopySource(
            node: order.order.source.text, address: order.order.address,
            group: ShortHeartbeat.Copy.group.text
        ) { [publisher] bytes, total in
            publisher.heartbeat.update {
                $0?.copies = [ShortHeartbeat.Copy(bytes: bytes, bytesTotal: total)]
            }
        }
    }
}
