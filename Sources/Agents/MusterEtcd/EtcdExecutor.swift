package import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

/// Observes and controls one etcd member through etcd's own API.
///
/// etcd 3.4 answers a request for the member list from memory, which may be outdated. The leader's
/// view therefore consists of the list, a linearizable read on the leader itself, its status, and
/// the list again. If both lists are equal, they were valid at the time of the read, and the
/// applied index in the status is the version of the view. Otherwise a change is in progress.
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
    let state = Mutex(State())

    struct State {
        var contacts = EtcdContacts()
        var known = ConfigurationAge<[Seat]>()
        /// Further HTTP addresses of members, as published by their agents.
        var places: [UInt64: String] = [:]
        /// Members that have answered over HTTP since this process started.
        var answered: Set<UInt64> = []
        /// Other peer URLs in etcd's list at which this member answered.
        var goodPeers: [String] = []
        /// The furthest state of the cluster's data that was seen, and what of it is on the disk.
        var past: EtcdPast?
        var saved: EtcdPast?
        var slow: SlowChecks?
        var start: EtcdStart?
    }

    struct Seat: Hashable {
        var id: UInt64
        var isLearner: Bool
    }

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
        let past = EtcdPast(in: folder.path)
        let start = EtcdStart(in: folder.path)
        state.withLock { ($0.past, $0.saved, $0.start) = (past, past, start) }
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
        let earlier = state.withLock { $0.start }
        guard let start = EtcdStart(metrics: metrics, boot: boot, after: earlier) else {
            return nil
        }
        if start != earlier {
            state.withLock { $0.start = start }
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
        seen.remarks = view.remarks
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
        let past = self.state.withLock { $0.past }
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
        let url = options.endpoint
        let own: EtcdStatus
        do throws(EtcdClient.Problem) {
            own = try await client.status(url)
        } catch .unreachable {
            return nil
        }
        // Another cluster receives no further requests, and nothing is written there.
        if isForeign(own) { return EtcdView(of: options.group, own: own) }
        let (members, source) = try await list(url)
        vote.note(members)
        var problems: [NodeProblem] = []
        var found = EtcdBindings()
        do throws(EtcdClient.Problem) {
            found = try await client.bindings(source, options.prefix, of: members)
            problems += found.invalid.prefix(8).map { key in
                NodeProblem(
                    .other, kind: "bindingInvalid", about: [key], group: options.group,
                    "the key \(JSONExcerpt.quoted(key.cut(toBytes: 100))) in etcd is not valid and "
                        + "is ignored", advice: "delete it in etcd")
            }
        } catch {
            problems.append(
                problem(error, "the keys \(options.prefix) in etcd cannot be read"))
        }
        state.withLock { $0.places = found.places }
        let others = members.filter { $0.id != own.member }.flatMap(urls(of:))
        client.others =
            others + options.others.filter { !others.contains($0) && $0 != options.endpoint }
        var view = EtcdView(
            of: options.group, own: own, members: members, bindings: found.byID,
            problems: problems)
        try await bindOwnMemberToDisk(&view)
        await checkPeer(&view)
        await sayPlace(&view, known: found.places[own.member], by: source)
        // Usually the leader reports these members, but they may be the reason why there is none.
        if own.leader == 0 { view.problems += view.problemsOfUnstartedMembers }
        if own.leader == own.member {
            try await lead(&view, isStrict: isStrict)
            if view.report.view?.confirmed == true {
                // The agent that added these members crashed before it wrote their bindings.
                for (id, binding, peer) in found.unwritten {
                    await bind(id, to: binding, peer: peer)
                }
            }
        }
        try await countRestores(
            &view, counted: EtcdPast.restores(of: own.cluster, in: found.restored))
        view.problems += view.own.problems(in: options.group)
        return view
    }

    /// The members and the server that listed them. A learner does not answer this request, so
    /// others are asked.
    private func list(
        _ url: String
    ) async throws(EtcdClient.Problem) -> (members: [EtcdMember], source: String) {
        var refusal: EtcdClient.Problem
        do throws(EtcdClient.Problem) {
            return (try await client.members(url).members, url)
        } catch {
            guard case .refused = error else { throw error }
            refusal = error
        }
        for other in client.others {
            do throws(EtcdClient.Problem) {
                return (try await client.members(other).members, other)
            } catch {
                refusal = error
            }
        }
        throw refusal
    }

    /// Binds the member on this node to the store, unless etcd contains another binding.
    private func bindOwnMemberToDisk(_ view: inout EtcdView) async throws(EtcdClient.Problem) {
        guard let me = view.me else { return }
        let identity = folder.mark.identity
        if let bound = view.bindings[me.id] {
            if bound.store != identity.store {
                view.problems.append(
                    NodeProblem(
                        .wrongServer, kind: "memberOfOtherDisk", about: [me.hex, "\(bound.store)"],
                        group: options.group,
                        "etcd's member \(me.hex) belongs to the disk \(bound.store), but this disk "
                            + "is \(identity.store)",
                        advice:
                            "keep the data. If --data is right, put the agent's files back; if they are lost, the member "
                            + "has to be replaced as soon as the others can do without it"))
            }
            return
        }
        // Writes are impossible on a learner and without a leader.
        if me.isLearner || view.own.leader == 0 { return }
        let binding = EtcdBinding(node: identity.node.text, store: identity.store)
        do throws(EtcdClient.Problem) {
            try await client.bind(options.endpoint, options.prefix, me.id, to: binding)
        } catch {
            view.problems.append(
                problem(error, "the agent cannot record in etcd which disk this member uses"))
        }
    }

    /// Publishes the HTTP address of this member for the other agents. A learner accepts no writes,
    /// so the server that answered the list is used.
    private func sayPlace(_ view: inout EtcdView, known: String?, by source: String) async {
        guard let place = options.advertised, place != known, view.own.leader != 0 else { return }
        let key = options.prefix + EtcdBindings.places + String(view.own.member, radix: 16)
        do throws(EtcdClient.Problem) {
            try await client.put(source, key: key, value: place)
        } catch {
            view.problems.append(
                problem(error, "the HTTP address of etcd could not be published"))
        }
    }

    // MARK: As the leader

    private func lead(_ view: inout EtcdView, isStrict: Bool) async throws(EtcdClient.Problem) {
        let url = options.endpoint
        var isConfirmed = false
        do throws(EtcdClient.Problem) {
            let read = try await client.linearizableRead(url, options.prefix)
            view.own = try await client.status(url)
            isConfirmed = read.member == view.own.member && read.term == view.own.term
        } catch {
            // Without a majority the read is not answered. A refused read says nothing about the
            // majority, so there is no view then.
            if let refusal = EtcdLogin(options).problem(behind: error) {
                view.problems.append(refusal)
                view.report.state = .leader
                return
            }
        }
        guard view.own.leader == view.own.member else {
            // The leadership has changed, so the result is not a leader's view.
            return view.follow()
        }
        let (isOwn, isPending) = try await listAgain(&view)
        // A URL may lead to several members. Only the leader's own list is valid.
        if !isOwn { isConfirmed = false }
        let (metrics, moment) = (try await metrics(), now)
        state.withLock { $0.contacts.look(metrics, now: moment) }
        let others = view.members.filter { $0.id != view.own.member }
        let answers = await statuses(of: others)
        var ages = await ages(of: others, answers, view.own, isStrict: isStrict, at: moment)
        view.problems += unanswered(others, ages) + view.problemsOfUnstartedMembers
        // A member without a contact counts in no majority.
        for member in await vote.uncounted(among: others.filter { !$0.isLearner }.map(\.id)) {
            ages[member] = nil
        }
        let version = ConfigurationVersion(
            term: Term(view.own.term), index: LogIndex(view.own.applied))
        if isConfirmed && !isPending {
            state.withLock { $0.known.note(Self.seats(view.members), at: version) }
        }
        let members = EtcdView.seats(view.members, view.bindings).map { node, member in
            let isOwn = member.id == view.own.member
            let other = isOwn ? view.own : answers[member.id]
            return MemberView(
                member: Member(
                    node: node, store: view.bindings[member.id]?.store,
                    role: member.isLearner ? .learner : .voter),
                match: other.map { LogIndex(min($0.index, view.own.index)) },
                contactAge: isOwn ? .zero : ages[member.id])
        }
        view.report.state = .leader
        view.report.term = version.term
        view.report.applied = LogIndex(view.own.applied)
        view.report.view = LeaderView(
            confirmed: isConfirmed, changePermitted: isConfirmed && !isPending, pending: isPending,
            version: version, commit: LogIndex(view.own.index), firstIndex: nil, members: members)
    }

    /// Reads the members again after the linearizable read.
    ///
    /// - Returns: whether the list comes from the leader itself, and whether it changed. New
    ///   members are known by their bindings.
    private func listAgain(
        _ view: inout EtcdView
    ) async throws(EtcdClient.Problem) -> (isOwn: Bool, isPending: Bool) {
        let list = try await client.members(options.endpoint)
        let isPending = Self.seats(view.members) != Self.seats(list.members)
        view.members = list.members
        if isPending {
            view.bindings = try await client.bindings(
                options.endpoint, options.prefix, of: list.members
            ).byID
        }
        return (list.source == view.own.member, isPending)
    }

    private static func seats(_ members: [EtcdMember]) -> [Seat] {
        members.map { Seat(id: $0.id, isLearner: $0.isLearner) }
    }

    /// Whether the current configuration is the one that was valid at this version.
    func isInForce(_ version: ConfigurationVersion, _ members: [EtcdMember]) -> Bool {
        state.withLock { $0.known }.isInForce(version, Self.seats(members))
    }
}
