internal import MusterAgent
internal import MusterModel
internal import Synchronization

// Writes what the last step of `EtcdMemory` has asked for.

extension EtcdExecutor {
    /// As `Executor` has it.
    package func annotate() async {
        var problems: [NodeProblem] = []
        for note in takeNotes() {
            do throws(EtcdClient.Problem) {
                try await write(note)
            } catch {
                problems.append(problem(error, Self.sentence(ofFailed: note)))
            }
        }
        memory.withLock { $0.problemsOfNotes = problems }
    }

    func takeNotes() -> [EtcdNote] {
        memory.withLock { memory in
            defer { memory.notes = [] }
            return memory.notes
        }
    }

    private func write(_ note: EtcdNote) async throws(EtcdClient.Problem) {
        let (url, prefix) = (options.endpoint, options.prefix)
        switch note {
        case .bind(let member, let binding): try await client.bind(url, prefix, member, to: binding)
        case .bindExpected(let member, let binding, let peer):
            await bind(member, to: binding, peer: peer)
        case .unbind(let member): try await client.unbind(url, prefix, member)
        case .place(let member, let place, let source):
            let key = prefix + EtcdBindings.places + String(member, radix: 16)
            try await client.put(source, key: key, value: place)
        case .restore(let counter, let members):
            for member in members { try await client.unbind(url, prefix, member) }
            try await client.put(url, key: prefix + EtcdBindings.restored, value: counter)
        }
    }

    private static func sentence(ofFailed note: EtcdNote) -> String {
        switch note {
        case .bind, .bindExpected, .unbind:
            "the agent cannot record in etcd which disk this member uses"
        case .place: "the HTTP address of etcd could not be published"
        case .restore: "the agent cannot record in etcd that its data was restored"
        }
    }
}
