internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

// The owner of a journal partition publishes commands and views for every accepted record at least
// once, also for the records of other managers. The ids depend only on the record.

extension ManagerLoop {
    /// A record that is being published. A failed one is tried again. A view is then created from
    /// the current state, so that an old view never replaces a newer one.
    enum Publication: Sendable {
        case command(NewRecord)
        /// The newest checkpoint of a partition.
        case checkpoint(Int32)
        case view(pipeline: Int, NodeID, correlation: String)
        /// Removes the view of a node.
        case forgotten(pipeline: Int, NodeID)
        /// No checkpoint passes the input before its quarantine record is in the log.
        case quarantine(Position, NewRecord)
        /// Not tried again: a later checkpoint writes a newer one.
        case snapshot(pipeline: Int, ClusterPipeline.SnapshotMark, NewRecord)
    }

    mutating func publish(_ publication: Publication) {
        let record: NewRecord
        switch publication {
        case .command(let new), .quarantine(_, let new), .snapshot(_, _, let new):
            record = new
        case .checkpoint(let partition):
            // Without the partition, its checkpoints are those of another manager.
            guard owned[partition] != nil, let checkpoint = checkpoints[partition] else { return }
            record = NewRecord(checkpoint.outgoing(), partition)
        case .view(let index, let node, let correlation):
            guard var view = MemberRecord(reader.clusters.span[index].state, node) else { return }
            if view.groups.count(where: { $0.role != nil }) >= RepeatedReport.groupsMin {
                view.listener = owned[reader.clusters.span[index].partition]?.listener
            }
            changedViews.published(index, node, groups: view.groups.count, at: now)
            record = NewRecord(
                view.outgoing(correlation: correlation), reader.clusters.span[index].partition)
        case .forgotten(let index, let node):
            let cluster = reader.clusters.span[index]
            // The node came back and has a view again.
            if cluster.state.nodes[node] != nil { return }
            record = NewRecord(
                MemberRecord.outgoing(forgotten: node, of: cluster.state.id), cluster.partition)
        }
        let token = token()
        publications[token] = publication
        counts.published += 1
        effects.append(.append(token: token, record))
    }

    /// Publishes the commands of an accepted decision, and notes which views it changes.
    mutating func publish(_ accepted: JournalReader.Accepted, _ partition: Int32) {
        guard owned.look(partition, { $0.publishes }) ?? false else { return }
        let cluster = reader.clusters.span[accepted.index].state.id
        let correlation = accepted.decision.correlation
        for (id, command) in accepted.decision.commands(
            at: accepted.sequence, hash: accepted.hash)
        {
            let record = CommandRecord(
                cluster: cluster, id: id, command: command, correlation: correlation)
            publish(.command(NewRecord(record.outgoing(), partition)))
        }
        for node in accepted.left { changedViews.note(accepted.index, node, correlation) }
        for event in accepted.decision.events {
            if case .cluster(.identified) = event {
                // This determines which nodes have data of another cluster, and their agents wait
                // for it.
                for node in reader.clusters.span[accepted.index].state.nodes.keys {
                    changedViews.note(accepted.index, node, correlation)
                }
            }
            let (node, group) = event.subject
            if let node {
                changedViews.note(accepted.index, node, correlation)
                if case .node(.forgotten) = event { changedViews.forget(accepted.index, node) }
            }
            guard let group, node == nil else { continue }
            let groups = reader.clusters.span[accepted.index].state.groups
            for member in groups[group]?.configuration?.members ?? [] {
                changedViews.note(accepted.index, member.node, correlation)
            }
        }
    }

    /// Publishes the views that have changed, each once in its latest form,
    /// and removes those of forgotten nodes.
    mutating func publishChangedViews() {
        for change in changedViews.take(at: now) {
            // The next owner of the partition publishes all views.
            if owned[reader.clusters.span[change.pipeline].partition] == nil { continue }
            if change.isForgotten { publish(.forgotten(pipeline: change.pipeline, change.node)) }
            publish(.view(pipeline: change.pipeline, change.node, correlation: change.correlation))
        }
    }

    /// When the partition becomes live: publishes all outstanding commands and every view, and
    /// removes the views of forgotten nodes.
    mutating func startPublishing(_ partition: Int32) {
        guard let part = owned[partition], !part.publishes, let end = part.journalEnd,
            (reader.positions[partition] ?? .zero) >= end
        else { return }
        let listener = settings.identity.id.low &+ token()
        owned.update(partition) { ($0.publishes, $0.listener) = (true, listener) }
        addPipelines()
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            let state = reader.clusters.span[index].state
            for (id, command) in state.commandsToRepeat
            where !DeliberateBug.outstandingCommandsForgotten.isOn {
                let record = CommandRecord(
                    cluster: state.id, id: id, command: command,
                    correlation: state.record(
                        of: state.seats[command.node, command.group]?.owner ?? .change(command.node)
                    )?
                    .correlation ?? "")
                publish(.command(NewRecord(record.outgoing(), partition)))
            }
            for node in state.nodes.keys {
                publish(.view(pipeline: index, node, correlation: ""))
            }
            for node in state.forgotten { publish(.forgotten(pipeline: index, node)) }
        }
        lookAroundIfLive([partition])
    }

    // MARK: What became of it

    mutating func notePublished(_ publication: Publication) {
        publishFailures = 0
        guard case .snapshot(let pipeline, var mark, _) = publication else { return }
        mark.isInLog = true
        pipelines[pipeline].snapshot = mark
    }

    mutating func failPublishing(_ publication: Publication, _ error: LogError) {
        if case .snapshot(let pipeline, _, _) = publication {
            if pipelines[pipeline].snapshot.map({ !$0.isInLog }) ?? false {
                pipelines[pipeline].snapshot = nil
            }
            say(.warning, "a snapshot was not written: \(error)")
            return
        }
        // Any other error may be temporary: a topic can be restored, or a permission granted.
        if case .tooLarge = error {
            say(.error, "a record could not be published and was skipped: \(error)")
            return
        }
        if unpublished.isEmpty && now >= publishAgain {
            publishAgain = now + Self.delay(afterFailures: publishFailures)
            say(.warning, "publishing failed and will be repeated: \(error)")
        }
        publishFailures += 1
        // Of each view and each checkpoint, only the newest is published.
        switch publication {
        case .view(let pipeline, let node, let correlation):
            changedViews.fail(pipeline, node, correlation, until: publishAgain)
        case .forgotten(let pipeline, let node):
            changedViews.fail(pipeline, node, "", isForgotten: true, until: publishAgain)
        case .checkpoint(let partition):
            let isKnown = unpublished.contains {
                if case .checkpoint(partition) = $0 { true } else { false }
            }
            if !isKnown { unpublished.append(publication) }
        case .command, .quarantine, .snapshot: unpublished.append(publication)
        }
    }

    mutating func publishAgainIfDue() {
        guard !unpublished.isEmpty, now >= publishAgain else { return }
        let again = unpublished
        unpublished = []
        for publication in again { publish(publication) }
    }

    /// The inputs whose quarantine record is not in the log yet.
    var quarantining: [Position] {
        (publications.values + unpublished).compactMap { publication in
            if case .quarantine(let position, _) = publication { position } else { nil }
        }
    }
}
