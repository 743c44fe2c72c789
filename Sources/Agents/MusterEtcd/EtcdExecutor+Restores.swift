internal import MusterAgent
internal import MusterRuntime
internal import Synchronization

extension EtcdExecutor {
    /// Notes how often the cluster's data was restored from a backup, and counts a restore that
    /// no agent has counted yet.
    ///
    /// - Parameter counted: the count that is in etcd.
    /// - Throws: if a leader has less data than before and no majority confirms it. What it says of
    ///   the group may then be about the data from before the restore or after it.
    func countRestores(_ view: inout EtcdView, counted: UInt64) async throws(EtcdClient.Problem) {
        var own = view.own
        var past = state.withLock { $0.past } ?? EtcdPast(own, restores: counted)
        let isOther = past.cluster != own.cluster || counted > past.restores
        if !isOther, past.isAhead(of: own, restores: counted) {
            do throws(EtcdClient.Problem) {
                // After this read the member has everything that was committed before it.
                _ = try await client.linearizableRead(options.endpoint, options.prefix)
                own = try await client.status(options.endpoint)
            } catch {
                view.restores = past.restores
                if own.leader == own.member { throw error }
                return
            }
            if past.isAhead(of: own, restores: counted) {
                past = EtcdPast(own, restores: past.restores + 1)
                // The backup names the disks from before the restore. Each agent binds its own again.
                for id in view.bindings.keys {
                    try await client.unbind(options.endpoint, options.prefix, id)
                }
                try await client.put(
                    options.endpoint, key: options.prefix + EtcdBindings.restored,
                    value: past.counter)
                // No command that rests on the earlier configuration is carried out.
                state.withLock { $0.known = ConfigurationAge() }
                view.restores = past.restores
                return await keep(past)
            }
        }
        view.restores = counted
        await keep(EtcdPast(own, restores: counted))
    }

    private func keep(_ past: EtcdPast) async {
        let isNews = state.withLock { state in
            state.past = past
            if !past.isNews(after: state.saved) { return false }
            state.saved = past
            return true
        }
        if !isNews { return }
        // Only an agent that restarts during a restore needs the file.
        try? await BlockingThread.run { [folder] in try past.write(to: folder.path) }
    }
}
