extension EtcdOptions {
    /// Why the node's server is not a voter that has caught up; nil if it is one.
    ///
    /// A server answers a linearizable read only when it has applied all that its leader had committed.
    package func whyNotReady() async -> String? {
        let client = EtcdClient(
            limit: limit, security: security, credentials: credentials, others: [])
        do throws(EtcdClient.Problem) {
            if try await client.statusOfAny(endpoint).isLearner { return "the server is a learner" }
            _ = try await client.linearizableRead(endpoint, prefix)
            return nil
        } catch {
            if case .unreachable = error { return "\(error)" }
            return await isHealthyVoter(client) ? nil : "\(error)"
        }
    }

    /// The same by what etcd tells everybody. A login that fails would otherwise take all servers out of
    /// service. Unlike a read, this also fails during an alarm.
    private func isHealthyVoter(_ client: EtcdClient) async -> Bool {
        // The caller reports the first failure.
        guard let health = try? await client.text(endpoint, "/health"),
            let figures = try? await client.text(metrics ?? endpoint, "/metrics")
        else { return false }
        return health.contains(#""health":"true""#)
            && figures.contains("\netcd_server_is_learner 0")
    }
}
