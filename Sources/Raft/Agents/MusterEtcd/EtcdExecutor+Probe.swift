internal import MusterModel
internal import Synchronization

// Collects an `EtcdProbe`. It only reads.

extension EtcdExecutor {
    /// Longer than the usual interval of a leader's heartbeats.
    private static let heartbeatMax = Duration.seconds(1)

    /// Asks the further questions that the status of the node's server raises.
    func probe(after own: EtcdStatus, isStrict: Bool) async throws(EtcdClient.Problem) -> EtcdProbe
    {
        let (members, source) = try await list(options.endpoint)
        vote.note(members)
        var probe = EtcdProbe(own: own, members: members, source: source, keys: nil)
        do throws(EtcdClient.Problem) {
            probe.keys = try await client.bindings(source, options.prefix, of: members)
        } catch {
            probe.problems.append(
                problem(error, "the keys \(options.prefix) in etcd cannot be read"))
        }
        memory.withLock { $0.places = probe.keys?.places ?? [:] }
        let others = probe.others.flatMap(urls(of:))
        client.others =
            others + options.others.filter { !others.contains($0) && $0 != options.endpoint }
        if let problem = await problemOfAddress(in: probe) { probe.problems.append(problem) }
        if own.leader == own.member { try await askAsLeader(&probe, isStrict: isStrict) }
        if memory.withLock({ $0.restores.suspectsRestore(in: probe) }) {
            try await askMajority(&probe)
        }
        return probe
    }

    /// The URLs at which a member may answer. A client URL may lead to another member, because
    /// every member has `localhost` by default.
    func urls(of member: EtcdMember) -> [String] {
        [memory.withLock { $0.places[member.id] }].compactMap { $0 } + member.clients
    }

    /// The status of each member that answers. All members are asked at the same time, at all their
    /// URLs.
    func statuses(of members: [EtcdMember]) async -> [UInt64: EtcdStatus] {
        await withTaskGroup(of: (UInt64, EtcdStatus?).self) { group in
            for member in members {
                for url in urls(of: member) {
                    group.addTask { [client] in
                        // Members without an answer are missing in the result.
                        (member.id, try? await client.status(url))
                    }
                }
            }
            var result: [UInt64: EtcdStatus] = [:]
            for await (id, status) in group {
                if let status, status.member == id { result[id] = status }
            }
            return result
        }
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

    private func askAsLeader(_ probe: inout EtcdProbe, isStrict: Bool)
        async throws(EtcdClient.Problem)
    {
        let url = options.endpoint
        var hasReadItself = false
        do throws(EtcdClient.Problem) {
            let read = try await client.linearizableRead(url, options.prefix)
            probe.own = try await client.status(url)
            hasReadItself = read.member == probe.own.member && read.term == probe.own.term
        } catch {
            // Without a majority the read is not answered. A refused read says nothing about the
            // majority, so there is no view then.
            if let refusal = EtcdLogin(options).problem(behind: error) {
                return probe.problems.append(refusal)
            }
        }
        // The leadership may have changed meanwhile.
        guard probe.own.leader == probe.own.member else { return }
        let list = try await client.members(url)
        let isPending = probe.members.map(\.seat) != list.members.map(\.seat)
        probe.members = list.members
        // New members are known by their bindings.
        if isPending {
            probe.keys = try await client.bindings(url, options.prefix, of: list.members)
        }
        // A URL may lead to several members. Only the leader's own list is valid.
        var leadership = EtcdProbe.Leadership(
            isConfirmed: hasReadItself && list.source == probe.own.member, isPending: isPending,
            metrics: try await metrics(), at: now)
        leadership.isStrict = isStrict
        leadership.answers = await statuses(of: probe.others)
        probe.leadership = leadership
        leadership.heard = await heard(memory.withLock { $0.unsureMembers(in: probe) })
        leadership.uncounted = await vote.uncounted(
            among: probe.others.filter { !$0.isLearner }.map(\.id))
        probe.leadership = leadership
    }

    /// The members that currently answer heartbeats of the leader: more bytes have been received
    /// from them since the first check.
    private func heard(_ members: [EtcdMember]) async -> Set<UInt64> {
        var (found, contacts): (Set<UInt64>, EtcdContacts) = ([], EtcdContacts())
        let end = now + Self.heartbeatMax
        while found.count < members.count, now < end, !Task.isCancelled {
            // Without metrics no contact is known.
            guard let text = try? await metrics() else { break }
            let moment = now
            contacts.look(text, now: moment)
            for member in members where contacts.age(of: member.hex, now: moment) != nil {
                found.insert(member.id)
            }
            // The loop ends if the task was cancelled.
            try? await Task.sleep(for: .milliseconds(50))
        }
        return found
    }

    /// - Throws: if a leader has less data than before and no majority confirms it. What it says of
    ///   the group may then be about the data from before a restore or after it.
    private func askMajority(_ probe: inout EtcdProbe) async throws(EtcdClient.Problem) {
        do throws(EtcdClient.Problem) {
            // After this read the member has everything that was committed before it.
            _ = try await client.linearizableRead(options.endpoint, options.prefix)
            probe.ownAfterMajority = try await client.status(options.endpoint)
        } catch {
            if probe.own.leader == probe.own.member { throw error }
        }
    }
}
