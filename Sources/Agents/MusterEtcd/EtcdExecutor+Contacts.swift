internal import MusterModel
internal import Synchronization

// Finds out which members the leader reaches, and how far each of them is.

extension EtcdExecutor {
    /// The URLs at which a member may answer. A client URL may lead to another member, because
    /// every member has `localhost` by default.
    func urls(of member: EtcdMember) -> [String] {
        [state.withLock { $0.places[member.id] }].compactMap { $0 } + member.clients
    }

    /// The status of each member that answers. All members are asked at the same time, at all their
    /// URLs.
    func statuses(of members: [EtcdMember]) async -> [UInt64: EtcdStatus] {
        let found = await withTaskGroup(of: (UInt64, EtcdStatus?).self) { group in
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
        state.withLock { $0.answered.formUnion(found.keys) }
        return found
    }

    /// The longest possible time since each other member answered this leader. Members without a
    /// known contact are missing.
    ///
    /// - Parameters:
    ///   - answers: the current status of the members.
    ///   - isStrict: whether only members count that follow this leader now.
    func ages(
        of members: [EtcdMember], _ answers: [UInt64: EtcdStatus], _ own: EtcdStatus,
        isStrict: Bool, at moment: Duration
    ) async -> [UInt64: Duration] {
        let (contacts, answered) = state.withLock { ($0.contacts, $0.answered) }
        var (ages, unsure): ([UInt64: Duration], [EtcdMember]) = ([:], [])
        for member in members {
            guard let age = contacts.age(of: member.hex, now: moment) else { continue }
            let answer = answers[member.id]
            let isFollowing = answer?.leader == own.member && answer?.term == own.term
            if isFollowing || !isStrict { ages[member.id] = age }
            // An age is at least the time between two observations, and a member that hangs makes them slow.
            if isFollowing, age > Self.usualAgeMax { unsure.append(member) }
            // Raft may reach a member whose HTTP address is unknown.
            if isStrict, answer == nil, !answered.contains(member.id) { unsure.append(member) }
        }
        for id in await heard(unsure) { ages[id] = .zero }
        return ages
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

    /// Longer than the usual interval of observations.
    private static let usualAgeMax = Duration.seconds(3)

    /// Longer than the usual interval of a leader's heartbeats.
    private static let heartbeatMax = Duration.seconds(1)

    /// A problem for each member that the leader reaches but that has never answered over HTTP, so
    /// that its progress is unknown.
    func unanswered(_ members: [EtcdMember], _ ages: [UInt64: Duration]) -> [NodeProblem] {
        let answered = state.withLock { $0.answered }
        return members.filter { ages[$0.id] != nil && !answered.contains($0.id) }.map { member in
            NodeProblem(
                .unobserved, kind: "clientURLUnanswered", about: [member.hex], group: options.group,
                "the member \(member.hex) (\(member.name)) answers the leader, but not HTTP requests "
                    + "at \(member.clients.joined(separator: ", "))",
                advice: "start its agent with --etcd-advertise URL")
        }
    }
}
