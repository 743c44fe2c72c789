/// May the node's server be restarted as the only member of its cluster?
///
/// Such a restart drops all other members, and the writes that only they have. The node's own server cannot
/// tell whether they are gone, because it may only be cut off or behind. So the others are asked too.
package struct EtcdForcedStartCheck {
    private let options: EtcdOptions
    private let folder: String
    private let client: EtcdClient

    /// - Parameter folder: the agent's data directory.
    package init(_ options: EtcdOptions, folder: String) {
        self.options = options
        self.folder = folder
        client = EtcdClient(
            limit: options.limit, security: options.security, credentials: options.credentials)
    }

    /// Why the server must not go on alone; nil if nothing speaks against it.
    package func objection() async -> String? {
        if await options.whyNotReady() == nil { return "the cluster has a majority" }
        // A server that has started without a majority answers no client.
        let own = try? await client.statusOfAny(options.endpoint)
        if own?.isLearner == true {
            return "the server is a learner, and etcd cannot make a learner the only member"
        }
        for url in await clientURLsOfMembers() where await isOtherServer(at: url, than: own) {
            return "another member still runs at \(url), and may have newer data or a majority"
        }
        return nil
    }

    private func clientURLsOfMembers() async -> [String] {
        // Each of these sources can fail, so all are used.
        let listed = (try? await client.memberList(options.endpoint))?.flatMap(\.clients) ?? []
        let atPeerPort = (try? await client.clientURLs(knownAt: options.peer)) ?? []
        let all = Set(listed + atPeerPort + options.others + KnownMembers(in: folder).urls)
        return all.subtracting([options.endpoint]).sorted()
    }

    private func isOtherServer(at url: String, than own: EtcdStatus?) async -> Bool {
        do throws(EtcdClient.Problem) {
            return try await client.statusOfAny(url).member != own?.member
        } catch {
            // Only a running etcd can refuse a login.
            if case .refused = error { return true }
            return false
        }
    }
}
