internal import MusterAgent
internal import MusterModel
internal import Synchronization

// What a person should know of this member: failed calls, certificates, the disk, missing programs.

extension EtcdExecutor {
    /// The problem behind a failed call.
    ///
    /// - Parameter what: what is impossible now, as a sentence.
    func problem(_ failure: EtcdClient.Problem, _ what: String) -> NodeProblem {
        if let refusal = EtcdLogin(options).problem(behind: failure) { return refusal }
        let text = "\(what): \(failure)"
        switch failure {
        case .garbled(let reason) where reason.contains("its certificate is not trusted"):
            return NodeProblem(
                .certificateInvalid, kind: "certificateUntrusted", group: options.group, text,
                advice: "renew the certificate, or correct --tls-authority")
        case .garbled where failure.isTimeout:
            return NodeProblem(
                .serverSilent, kind: "serverSilent", group: options.group, text,
                advice:
                    "read this server's output, and restart it. If most members are down, start "
                    + "them first, because a restarted etcd does not answer without a majority"
            )
        default:
            return NodeProblem(
                .other, kind: "callFailed", about: [what], group: options.group, text)
        }
    }

    /// The observation if the member's server runs but cannot be asked. The node is announced by
    /// what its folder says, if that is known.
    func unasked(
        _ failure: EtcdClient.Problem
    ) async throws(ExecutorProblem) -> NodeObservation {
        var problem = problem(failure, "etcd at \(options.endpoint) cannot be observed")
        if problem.code == .other { problem.code = .unobserved }
        if let reason = failure.reason(withoutURL: options.endpoint) {
            // Certificates often expire together. Without the URL, their nodes share one finding.
            let server =
                problem.code == .certificateInvalid ? "etcd" : "etcd at \(options.endpoint)"
            problem.text =
                problem.code == .serverSilent
                ? "\(server) does not answer in time" : "\(server) cannot be observed: \(reason)"
        }
        guard folder.mark.member != nil else { throw .blocked(problem) }
        if problem.code != .serverSilent { return lastKnown(nil, problem) }
        if await hangs() { return lastKnown(.candidate, problemOfForeignData() ?? problem) }
        // A server that looks for a leader in vain does not answer.
        var cause = await movedAway() ?? problemOfForeignData()
        if cause == nil { cause = await peerCertificates.problemOfSilentServer(now: now) }
        var seen = lastKnown(.candidate, cause ?? problem)
        await checkPeerOfSilentServer(&seen)
        return seen
    }

    /// Whether the peer port is silent too. Each further question would then take its whole time limit, and
    /// the request for the server's restart would expire before the observation ends.
    private func hangs() async -> Bool {
        do throws(EtcdClient.Problem) {
            _ = try await client.peerURLs(knownAt: options.peer)
            return false
        } catch {
            return error.isTimeout
        }
    }

    /// A server on restored data never answers while the other members have their old data. Only its disk
    /// tells that.
    private func problemOfForeignData() -> NodeProblem? {
        let running = EtcdData(in: folder.path).runningOwners
        guard running.count == 1, let known = folder.mark.engine.flatMap({ UInt64($0) }),
            running[0].cluster != known
        else { return nil }
        return NodeProblem(
            .serverSilent, kind: "foreignData", about: [String(running[0].cluster, radix: 16)],
            group: options.group,
            "etcd does not answer, because it runs on the data of another cluster, as after a restore: "
                + "its cluster ID is \(String(running[0].cluster, radix: 16)), not \(String(known, radix: 16))",
            advice:
                "to repair only this member while the others work, stop this etcd and move its folder \"member\" out of the data "
                + "directory; Muster can then start it with their data. Only to set the whole cluster back, restore the same "
                + "snapshot on the other members too")
    }

    // MARK: What changes slowly

    /// The result of the last slow checks.
    struct SlowChecks: Sendable {
        var at: Duration
        /// If the server did not answer, the checks are repeated as soon as it does.
        var wasAnswering: Bool
        var speed: EtcdDiskSpeed?
        var problems: [NodeProblem]
        var problemOfRole: NodeProblem?

        /// What these checks add to an observation. A refused login has the same cure as a missing role.
        func problems(beside seen: NodeObservation) -> [NodeProblem] {
            guard let problemOfRole, !seen.problems.contains(where: { $0.code == .accessRefused })
            else { return problems }
            return problems + [problemOfRole]
        }
    }

    static let slowInterval = Duration.seconds(60)

    /// Problems that need no look every second: certificates, the role of the agent's user, the speed of
    /// the disk, and missing programs.
    func slowProblems(beside seen: NodeObservation) async -> [NodeProblem] {
        let moment = now
        let last = memory.withLock { $0.slow }
        // Only the node's own server is asked for its roles, and only if it has just answered.
        let isAnswering = seen.member != nil && seen.engine?.cluster == folder.mark.engine
        if let last, moment - last.at < Self.slowInterval, last.wasAnswering || !isAnswering {
            return last.problems(beside: seen)
        }
        // Without metrics nothing is known of the disk.
        let metrics = try? await self.metrics()
        let speed = metrics.flatMap { EtcdDiskSpeed(metrics: $0) }
        var problems = hooks?.missing(Self.programs) ?? []
        problems += await certificateProblems()
        if let speed, let before = last?.speed, let time = speed.milliseconds(since: before),
            time >= EtcdDiskSpeed.slowMin
        {
            problems.append(
                NodeProblem(
                    .diskSlow, kind: "writesSlow", measured: [.init("writeMilliseconds", time)],
                    group: options.group,
                    "a write of etcd to its disk takes \(time) ms on average",
                    advice: "give etcd a faster disk, or one of its own"))
        }
        var checks = SlowChecks(
            at: moment, wasAnswering: isAnswering, speed: speed, problems: problems)
        if isAnswering {
            checks.problemOfRole = await EtcdLogin(options).problemOfRole(asking: client)
        }
        memory.withLock { [checks] in $0.slow = checks }
        return checks.problems(beside: seen)
    }

    /// How long before its end a certificate is reported.
    static let expiryDays = 14

    private func certificateProblems() async -> [NodeProblem] {
        var found: [NodeProblem] = []
        func check(_ days: Int?, _ name: String) {
            guard let days, days < Self.expiryDays else { return }
            found.append(
                days < 0
                    ? NodeProblem(
                        .certificateInvalid, kind: "certificateExpired", about: [name],
                        "\(name) has expired", advice: "renew it")
                    : NodeProblem(
                        .certificateExpiring, kind: "certificateExpiring", about: [name],
                        measured: [.init("daysLeft", days)], "\(name) expires in \(days) days",
                        advice: "renew it")
            )
        }
        if let path = options.security.certificate,
            // Each connection reports a file that cannot be read.
            let text = try? LocalFile.read(path, max: 1 << 20)
        {
            check(CertificateEnd.daysLeft(pem: text), "the certificate in \(path)")
        }
        if let place = HTTPPlace(options.endpoint), place.scheme == "https" {
            let text = await ServerCertificate.find(
                at: place, limit: options.limit, security: options.security)
            check(
                text.flatMap { CertificateEnd.daysLeft(pem: $0) },
                "the certificate of etcd at \(options.endpoint)")
        }
        return found
    }
}
