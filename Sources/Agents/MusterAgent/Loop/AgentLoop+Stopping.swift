internal import MusterModel
internal import MusterRuntime
internal import MusterWire

extension AgentLoop {
    /// Asks the agent to end: immediately if the node was not announced, otherwise after a final
    /// message.
    mutating func stop(leave: Bool, reason: String) {
        switch phase {
        // Messages of the node's service are sent after the announcement.
        case .announcing where !outbox.allSatisfy(\.isAnnouncement): farewell()
        case .looking, .announcing:
            phase = .ended
            effects.append(.ended)
        case .working where leave:
            phase = .leaving(since: now, until: now + settings.leaveLimit)
            post(.nodeLeaving(identity, reason: reason), .other)
            say(.notice, "the agent has requested the removal of the node, and waits for it")
        case .working, .leaving: farewell()
        case .stopping: reasonToBeginAnew = nil
        case .ended: break
        }
    }

    /// Ends this start of the node after its final message, so that the next one, which may have
    /// another store, is not taken for a second process.
    mutating func beginAnew(_ reason: String) {
        if case .stopping = phase { return }
        reasonToBeginAnew = reason
        farewell()
    }

    /// Rule 1.3: begins another start if the cluster has long taken this one for one that stops, and so
    /// gives it no work. A disk that was set back counts the same start twice, and the last message of the earlier process
    /// may arrive after the announcement of this one.
    ///
    /// It waits while the node has a permit, because another start could count as the stop that the permit allows.
    mutating func contradictAnnouncedStop() {
        guard phase == .working, let record = ownRecord, record.isStopping, record.question == nil
        else {
            takenForStoppingSince = nil
            return
        }
        let since = takenForStoppingSince ?? now
        takenForStoppingSince = since
        guard now - since > Self.announcedStopMax,
            !commands.contains(where: { $0.value.isUnderWay })
        else { return }
        beginAnew("the cluster expects this start to stop, but nobody has stopped it")
    }

    /// A script may announce the stop of a node some time before it stops the agent.
    private static let announcedStopMax: Duration = .seconds(90)

    private mutating func farewell() {
        phase = .stopping(until: now + settings.stopLimit)
        post(.nodeStopping(identity), .farewell)
    }

    /// Continues the stop when it is time.
    mutating func goOnStopping() {
        switch phase {
        case .leaving(let since, let until):
            // The members view may be older than the decision that made the node a member.
            let isRecent = now - since < settings.observationInterval * 2
            let isOut = roster[identity.node]?.isOut(identity.store, isRecent: isRecent) ?? false
            let isWorking = commands.contains { $0.value.isUnderWay }
            if isOut && !isWorking {
                say(.notice, "the node was removed from the cluster")
                phase = .stopping(until: now + settings.stopLimit)
                goOnStopping()
            } else if now >= until {
                say(.warning, "the node was not removed in time; the agent stops nevertheless")
                farewell()
            } else if hasLostNameToSilentDisk {
                say(
                    .warning,
                    "the cluster knows the node with another disk, so this agent cannot have it removed; it stops"
                )
                farewell()
            }
        case .stopping(let until):
            let isSilent = outbox.isEmpty && notes.isEmpty
            let isIdle = !commands.contains { $0.value.isUnderWay }
            guard isSilent && isIdle || now >= until else { return }
            if let reason = reasonToBeginAnew { return halt(.begunAnew(reason)) }
            phase = .ended
            effects.append(.ended)
        case .looking, .announcing, .working, .ended: break
        }
    }
}

extension AgentLoop.Order {
    /// Whether it was begun and its result is not reported yet.
    var isUnderWay: Bool {
        switch stage {
        case .beginning, .running, .ended: true
        case .waiting, .reported: false
        }
    }
}

extension MemberRecord {
    /// Whether the node was removed with that store or never became a member with it. A node that
    /// is "removing" still has to stop its servers, even if no group contains it.
    fileprivate func isOut(_ store: StoreID, isRecent: Bool) -> Bool {
        guard self.store == store else { return false }
        return membership == .removed
            || !isRecent && membership == .known && groups.allSatisfy { $0.role == nil }
    }
}
