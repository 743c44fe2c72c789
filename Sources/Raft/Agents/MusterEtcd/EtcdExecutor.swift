package import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

/// Observes and controls one etcd member through etcd's own API.
///
/// An observation collects an `EtcdProbe`, and `EtcdMemory.step` draws the conclusions. It writes nothing to etcd.
///
/// `EtcdNode` uses it only while the server has proved that it belongs to the node. All answers must
/// come from that server. One that belongs to another cluster than the store is only asked who it is.
package final class EtcdExecutor: Executor {
    let options: EtcdOptions
    let folder: NodeFolder
    let hooks: (any ServerControl)?
    let client: EtcdClient
    let revisions: EtcdRevisionCheck
    let vote: EtcdVoteCheck
    let peerCertificates: EtcdPeerCertificates
    let readdition = EtcdReadditionCheck()
    private let peerPorts = EtcdPeerPorts()
    private let followerLinks: EtcdFollowerLinks
    let memory: Mutex<EtcdMemory>

    /// - Parameter hooks: starts, stops and clears etcd on this machine; nil if the agent cannot do
    ///   this.
    package init(options: EtcdOptions, folder: NodeFolder, hooks: (any ServerControl)?) {
        self.options = options
        self.folder = folder
        self.hooks = hooks
        let remembered = KnownMembers(in: folder.path).urls.filter { !options.others.contains($0) }
        client = EtcdClient(
            limit: options.limit, security: options.security, credentials: options.credentials,
            others: (options.others + remembered).filter { $0 != options.endpoint })
        revisions = EtcdRevisionCheck(client, endpoint: options.endpoint)
        vote = EtcdVoteCheck(client, options, folder)
        peerCertificates = EtcdPeerCertificates(options)
        followerLinks = EtcdFollowerLinks(options)
        var memory = EtcdMemory(options)
        memory.restores.past = EtcdPast(in: folder.path)
        memory.restores.saved = memory.restores.past
        memory.start = EtcdStart(in: folder.path)
        self.memory = Mutex(memory)
    }

    var now: Duration { .nanoseconds(SystemClock.bootNanoseconds()) }

    // MARK: Looking

    /// As `Executor` has it.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        var seen = try await observeServer()
        if !seen.blank {
            if hooks == nil, seen.problems.contains(where: { $0.code == .serverDown }) {
                seen.problems.append(Self.warningWithoutHooks)
            }
            seen.problems = (seen.problems + (await slowProblems(beside: seen))).limited
        }
        return seen
    }

    /// The metrics of the node's server, in the text format of Prometheus.
    func metrics() async throws(EtcdClient.Problem) -> String {
        try await client.text(options.metrics ?? options.endpoint, "/metrics")
    }

    /// Adds what only the server's metrics show. Without them, a restart is noticed only if the server is
    /// seen stopped.
    private func addMetrics(to seen: inout NodeObservation, of view: EtcdView) async {
        let boot = EtcdStart.Boot.now
        guard let metrics = try? await metrics() else { return }
        if boot == .now { seen.serverStart = await serverStart(metrics, boot) }
        seen.settings = EtcdSettings.ofMember(release: view.own.version, metrics: metrics)
        guard let connections = EtcdConnections(metrics: metrics) else { return }
        let cutOff = followerLinks.cutOffMembers(in: view)
        for member in view.others {
            if connections.includes(member), !cutOff.contains(member.id) {
                seen.reached.append(view.node(of: member))
            } else {
                seen.unreached.append(view.node(of: member))
            }
        }
    }

    /// The number of the server's present start; nil if it is not known now.
    private func serverStart(_ metrics: String, _ boot: EtcdStart.Boot) async -> UInt64? {
        let earlier = memory.withLock { $0.start }
        guard let start = EtcdStart(metrics: metrics, boot: boot, after: earlier) else {
            return nil
        }
        if start != earlier {
            memory.withLock { $0.start = start }
            // Without the file, only this process of the agent remembers it.
            try? await BlockingThread.run { [folder] () throws(LocalProblem) in
                try start.write(to: folder.path)
            }
        }
        return start.stated
    }

    private func observeServer() async throws(ExecutorProblem) -> NodeObservation {
        let found: EtcdView?
        do throws(EtcdClient.Problem) {
            found = try await look(isStrict: false)
        } catch {
            return try await unasked(error)
        }
        guard let view = found else { return try notRunning() }
        peerPorts.reset()
        // Another cluster is not asked for its members.
        let isMember = isForeign(view.own) || view.me != nil
        let entry = NodeGroup(
            group: options.group, capabilities: EtcdOptions.capabilities,
            applied: LogIndex(view.own.applied))
        var seen = NodeObservation(
            blank: false,
            engine: EngineIdentity(cluster: "\(view.own.cluster)", recoveryEpoch: view.restores),
            list: isMember ? [entry] : [], groups: isMember ? [view.report] : [],
            member: String(view.own.member, radix: 16), problems: view.problems)
        if let me = view.me {
            let (own, node) = (view.own.member, folder.mark.identity.node)
            revisions.compareIfDue(
                own, with: view.members.filter { $0.id != own }.map { ($0, urls(of: $0)) })
            let problem = revisions.problem(
                of: me, node: node, in: options.group, cluster: folder.mark.cluster)
            if let problem { seen.problems.append(problem) }
            if let problem = await peerCertificates.problem(isAlone: view.others.isEmpty, now: now)
            {
                seen.problems.append(problem)
            }
            if !me.isLearner, let problem = vote.problem(ofOwnVoterIn: view) {
                seen.problems.append(problem)
            }
        }
        if !isForeign(view.own) { await addMetrics(to: &seen, of: view) }
        return seen
    }

    /// Whether the server belongs to another cluster than the node's store.
    private func isForeign(_ own: EtcdStatus) -> Bool {
        folder.mark.engine.map { $0 != "\(own.cluster)" } ?? false
    }

    func foreign(_ own: EtcdStatus) -> String {
        "etcd at \(options.endpoint) belongs to the cluster \(String(own.cluster, radix: 16)), "
            + "but the disk of this node is bound to \(EtcdDisk.hex(ofCluster: folder.mark.engine ?? "none"))"
    }

    /// The observation if no server answers: an empty disk, or a stopped member.
    private func notRunning() throws(ExecutorProblem) -> NodeObservation {
        let mark = folder.mark
        do throws(LocalProblem) {
            if try folder.holdsNoData(), mark.member == nil {
                var seen = NodeObservation(blank: true)
                seen.remarks = [silence + ", and the node is blank: it can be added"]
                return seen
            }
        } catch {
            throw .unavailable(error.description)
        }
        return lastKnown(.stopped, problemOfStoppedServer())
    }

    private func problemOfStoppedServer() -> NodeProblem {
        peerPorts.checkIfDue(limit: options.limit) { [self] in
            // Without a working member, closed ports are no sign of a firewall.
            let members = (try? await askNeighbours().members) ?? []
            return members.filter { !$0.peers.contains(options.peer) }.flatMap(\.peers)
        }
        guard let url = peerPorts.closedURL else {
            return NodeProblem(
                .serverDown, kind: "serverAbsent", group: options.group, silence,
                advice:
                    "start etcd; if it ends again, its log says why. An error about its WAL or database, "
                    + "or a panic about tocommit, means that its data is damaged or was set back")
        }
        return NodeProblem(
            .serverDown, kind: "serverAbsent.peerPortClosed", group: options.group,
            "\(silence), and this machine cannot connect to the peer port of any other member, such as \(url). "
                + "They answer at their client port, so a firewall probably blocks the peer port",
            advice: "open the peer port between this machine and the others, and then start etcd")
    }

    /// What the node's folder says of its member, while no server can be asked.
    ///
    /// - Parameter state: what is known of the server; nil: nothing.
    func lastKnown(_ state: ServerState?, _ problem: NodeProblem) -> NodeObservation {
        let entry = NodeGroup(
            group: options.group, capabilities: EtcdOptions.capabilities, applied: nil)
        let report = state.map {
            GroupReport(
                group: options.group, state: $0, term: Term(0), leader: nil, applied: nil, view: nil
            )
        }
        let past = memory.withLock { $0.restores.past }
        let engine = folder.mark.engine.map { cluster in
            let restores = past.map { "\($0.cluster)" == cluster ? $0.restores : 0 }
            return EngineIdentity(cluster: cluster, recoveryEpoch: restores ?? 0)
        }
        return NodeObservation(
            blank: false, engine: engine, list: [entry], groups: report.map { [$0] } ?? [],
            problems: [problem])
    }

    private var silence: String { "no etcd answers at \(options.endpoint)" }

    /// Observes the node's own server, and the whole group if this server is the leader.
    ///
    /// - Parameter isStrict: whether a member counts as connected only if its own server answers
    ///   and follows this leader.
    /// - Returns: nil if no server answers.
    func look(isStrict: Bool) async throws(EtcdClient.Problem) -> EtcdView? {
        let own: EtcdStatus
        do throws(EtcdClient.Problem) {
            own = try await client.status(options.endpoint)
        } catch .unreachable {
            return nil
        }
        // Another cluster receives no further requests, and nothing is written there.
        if isForeign(own) { return EtcdView(of: options.group, own: own) }
        let probe = try await probe(after: own, isStrict: isStrict)
        let view = memory.withLock { $0.step(probe, on: folder.mark.identity) }
        await savePast()
        return view
    }

    private func savePast() async {
        let news = memory.withLock { memory -> EtcdPast? in
            guard let past = memory.restores.past, past.isNews(after: memory.restores.saved) else {
                return nil
            }
            memory.restores.saved = past
            return past
        }
        guard let news else { return }
        // Only an agent that restarts during a restore needs the file.
        try? await BlockingThread.run { [folder] in try news.write(to: folder.path) }
    }
}
