package import MusterLog
package import MusterModel
package import MusterRemote
package import MusterWire

/// What a client may read and write.
package protocol Rights: Sendable {
    /// The client.
    var owner: CredentialOwner { get }

    /// Whether it may know the offsets of a topic, and read some of its records.
    func mayRead(_ topic: Topic) -> Bool

    /// Whether it gets a record of such a topic.
    func sees(_ record: LogRecord) -> Bool

    /// What is appended for a record of the client.
    func vetted(_ record: NewRecord, _ facts: LogFacts, _ inputs: InputReader) throws(Rejection)
        -> NewRecord
}

extension Grant: Rights {
    /// Nodes and observers read only what concerns them.
    package func mayRead(_ topic: Topic) -> Bool {
        switch owner.role {
        case .reader, .operator, .machine: true
        case .node: topic == .members || topic == .commands
        case .observer: topic == .members
        }
    }

    /// Both keys begin with the cluster, and the subject of a command names its executor.
    package func sees(_ record: LogRecord) -> Bool {
        if owner.role.readsEverything { return true }
        guard let cluster = owner.cluster, let key = record.key,
            key.prefix(while: { $0 != UInt8(ascii: "/") }).elementsEqual(cluster.text.utf8)
        else { return false }
        if record.position.partition.topic == .members { return true }
        let subject = record.headers.first { $0.name.elementsEqual("ce_subject".utf8) }?.value
        return subject == MemberKey.bytes(cluster, NodeID(unchecked: owner.name.text))
    }

    /// Only valid inputs pass.
    package func vetted(_ record: NewRecord, _ facts: LogFacts, _ inputs: InputReader)
        throws(Rejection) -> NewRecord
    {
        let topic = record.partition.topic
        guard topic.isInput else { throw .forbidden("only managers write to \(topic.name)") }
        let incoming: InputReader.Incoming
        do {
            incoming = try inputs.read(
                topic, key: record.key, headers: record.headers, value: record.value)
        } catch {
            throw .unreadable("\(error)")
        }
        let own = try self.record(for: incoming, facts)
        guard own.partition == record.partition else { throw .misplaced }
        return own
    }

    /// The record of an input, with the name of this credential.
    ///
    /// It is written anew from what was checked, so that no reader can find anything else in it.
    func record(for incoming: InputReader.Incoming, _ facts: LogFacts)
        throws(Rejection) -> NewRecord
    {
        var (message, event) = (incoming.message, incoming.event)
        guard let content = permitted(message) else {
            let about = (message.node.map { "\($0) of " } ?? "") + message.cluster.text
            let isWatcher =
                owner.role == .observer && message.cluster == owner.cluster
                && message.needsMemberList
            throw .forbidden(
                "the \(owner) may not publish \(message.type.shortName) for \(about)"
                    + (isWatcher
                        ? "; it may publish nodeDown, nodeReady, nodeUnready, and nodeUp that says nothing about the data or a lease"
                        : ""))
        }
        message.content = content
        // Heartbeats are many, and do not enter the journal.
        event.authenticated = message.topic == .heartbeats ? nil : signature
        let count = UInt32(facts.journalPartitions)
        let record = NewRecord(
            message.outgoing(event), Partitioner.partition(of: message.cluster, count: count))
        guard record.bytes <= CloudEvent.inputBytesMax else {
            throw .tooLarge(bytes: record.bytes)
        }
        return record
    }

    /// A name limits a request to the claims of its sender. A new permit always has one.
    private func isAboutOwnPermit(_ request: Request) -> Bool {
        guard owner.role == .machine, request.overrides.isEmpty, request.riskedGroups.isEmpty else {
            return false
        }
        switch request.action {
        case .permit(let node, _), .named(_, .permit(let node, _)),
            .named(_, .finish(let node, _, _)), .named(_, .release(let node)):
            return node == NodeID(unchecked: owner.name.text)
        default: return false
        }
    }

    /// The content under the owner's own name; nil if the owner may not say it.
    private func permitted(_ message: InputMessage) -> InputMessage.Content? {
        if owner.role.isOfCluster && message.cluster != owner.cluster { return nil }
        switch message.content {
        case .request(var request):
            request.principal = owner.name
            request.sender?.isAuthenticated = true
            return owner.role == .operator || isAboutOwnPermit(request) ? .request(request) : nil
        case .fact(.nodeReportedUp(var opinion)):
            opinion.observer = owner.name
            return owner.role == .observer ? .fact(.nodeReportedUp(opinion)) : nil
        case .fact(.nodeReportedDown(var opinion)):
            opinion.observer = owner.name
            return owner.role == .observer ? .fact(.nodeReportedDown(opinion)) : nil
        case .fact(.lifecycle(let event)) where owner.role == .observer:
            return event.isOpenToObservers ? message.content : nil
        case .fact, .heartbeat, .report:
            let isOwn = owner.role == .node && message.node == NodeID(unchecked: owner.name.text)
            return isOwn ? message.content : nil
        }
    }
}

extension LifecycleEvent {
    /// What a node says about its data can lead to a copy over that data. A lease promises heartbeats, which
    /// only the node may send. So an observer may say neither.
    fileprivate var isOpenToObservers: Bool {
        switch kind {
        case .nodeUp:
            blank == nil && store == nil && keepsData == nil && founded == nil && lease == nil
        case .nodeDown, .nodeReady, .nodeUnready: true
        case .nodeLeaving, .synced, .syncFailed: false
        }
    }
}
