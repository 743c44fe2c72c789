internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

// What would prevent a node without data from joining the cluster.

extension EtcdExecutor {
    /// The hooks that commands need.
    static let programs = ["prepareNode", "startMember", "stopMember"]

    /// The programs that commands need, and whether the installed etcd can join the others.
    func joiningProblems() async -> [NodeProblem] {
        let moment = now
        let last = state.withLock { $0.slow }
        if let last, moment - last.at < Self.slowInterval { return last.problems }
        var problems = hooks?.missing(Self.programs) ?? []
        if let problem = await versionProblem() { problems.append(problem) }
        state.withLock { $0.slow = SlowChecks(at: moment, speed: nil, problems: problems) }
        return problems
    }

    /// An etcd that is older than the version of its cluster ends at its start.
    private func versionProblem() async -> NodeProblem? {
        guard hooks != nil, let own = await installed(), let cluster = await clusterVersion(),
            own.isOlder(than: cluster)
        else { return nil }
        return NodeProblem(
            .versionRefused, group: options.group,
            "the installed etcd has the version \(own), and the cluster has \(cluster): etcd does "
                + "not join a cluster with a newer version",
            advice: "install the version of the other members")
    }

    /// The version of the program `etcd` on the agent's PATH; nil if there is none. The programs
    /// for commands may use another one.
    private func installed() async -> EtcdVersion? {
        let found = Mutex<EtcdVersion?>(nil)
        let run = HookRun(
            program: "/bin/sh", environment: [HookCall.path],
            input: Array("exec etcd --version".utf8), timeMax: .seconds(10), copyMax: .zero,
            onLine: { line in
                if line.hasPrefix("etcd Version: ") {
                    found.withLock { $0 = EtcdVersion(String(line.dropFirst(14))) }
                }
                return false
            })
        _ = await BlockingThread.run(run.run)
        return found.withLock { $0 }
    }

    /// What the other members have agreed on; nil if none answers.
    func clusterVersion() async -> EtcdVersion? {
        if let version = await clusterVersion(at: client.others) { return version }
        return await clusterVersion(at: await options.neighbours())
    }

    private func clusterVersion(at urls: [String]) async -> EtcdVersion? {
        for url in urls where EtcdOptions.isURL(url) {
            // A neighbour that is gone knows nothing.
            guard let text = try? await client.text(url, "/version") else { continue }
            let version = try? JSONReader().read(Array(text.utf8), .input) {
                root throws(JSONReadError) -> String in
                var answer = try root.object()
                return try answer.required("etcdcluster").string()
            }
            if let version = version.flatMap(EtcdVersion.init) { return version }
        }
        return nil
    }
}

/// The first two numbers of a version, which determine whether servers can work together.
struct EtcdVersion: Hashable, Sendable, CustomStringConvertible {
    var major: Int
    var minor: Int

    /// - Parameter text: for example `3.5.30`.
    init?(_ text: String) {
        let numbers = text.split(separator: ".").prefix(2).map { Int($0) }
        guard numbers.count == 2, let major = numbers[0], let minor = numbers[1] else { return nil }
        (self.major, self.minor) = (major, minor)
    }

    var description: String { "\(major).\(minor)" }

    func isOlder(than other: EtcdVersion) -> Bool {
        (major, minor) < (other.major, other.minor)
    }
}
