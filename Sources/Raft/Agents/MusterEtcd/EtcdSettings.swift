internal import MusterAgent
package import MusterModel

/// The settings in which the members of an etcd have to agree.
///
/// A member whose database exceeds its own quota raises the alarm NOSPACE, which stops the writes of all
/// members. A server that is older than the cluster's version ends at its start.
package enum EtcdSettings {
    private static let quotaName = "quota-backend-bytes"
    private static let quotaMetric = "etcd_server_quota_backend_bytes "
    private static let quotaDefault: UInt64 = 2 << 30

    /// What a running member has, and what it demands of a newcomer.
    ///
    /// - Parameter metrics: the text of `/metrics`.
    package static func ofMember(release: String, metrics: String) -> [EngineSetting] {
        let lines = metrics.split(separator: "\n")
        let quota = lines.first { $0.hasPrefix(quotaMetric) }
            .flatMap { Double($0.dropFirst(quotaMetric.count)) }
            // A negative value turns the quota off.
            .flatMap { $0 < 0 ? EngineSetting.unlimited : UInt64(exactly: $0) }
        let agreed = lines.first { $0.hasPrefix("etcd_cluster_version{") && $0.hasSuffix(" 1") }?
            .split(separator: "\"").dropFirst().first
        return [
            EngineSetting(quotaName, .limit(value: quota, atLeast: nil)),
            EngineSetting(
                EngineSetting.releaseName,
                .release(value: release.isEmpty ? nil : release, atLeast: agreed.map(String.init))),
        ]
    }

    /// What a program would have if it started with these variables.
    package static func atStart(of program: String, with environment: [String: String]) async
        -> [EngineSetting]
    {
        let given = environment["ETCD_QUOTA_BACKEND_BYTES"] ?? ""
        // A negative value turns the quota off.
        let quota = given.isEmpty || given == "0" ? quotaDefault : UInt64(given)
        let variables = environment.filter { ["PATH", "ETCD_UNSUPPORTED_ARCH"].contains($0.key) }
        let lines = await HookRun.answer(
            of: program, to: "--version", environment: variables.map { "\($0)=\($1)" })
        let release = lines.first { $0.hasPrefix("etcd Version: ") }?.split(separator: " ").last
        return [
            EngineSetting(quotaName, .limit(value: quota, atLeast: nil)),
            EngineSetting(
                EngineSetting.releaseName, .release(value: release.map(String.init), atLeast: nil)),
        ]
    }
}
