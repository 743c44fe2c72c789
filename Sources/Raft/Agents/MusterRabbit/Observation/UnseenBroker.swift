internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// Explains why the agent's own broker cannot be observed, and what helps.
///
/// The texts do not name the broker, because `muster status` puts the name of its node before them.
struct UnseenBroker {
    let options: RabbitOptions
    /// Whether the broker was seen before. Until then, its name may be wrong.
    let isKnown: Bool
    let cookies: CookieCheck
    /// The nodes that Muster has now; empty if they are not known.
    let roster: SortedMap<NodeID, MemberRecord>
    let start: StartWatch.Course

    func problem(_ failure: ErlangProblem) -> NodeProblem {
        switch failure {
        case .absent(let why): problemOfDamagedIndex ?? problemOfAbsence(why)
        // A service manager repeats this start, but it can never succeed.
        case .starting where bootFailure?.kind == .replacedDisk: problemOfFailedStart
        case .starting(let why):
            problemOfRefusedStart ?? problemOfDamagedIndex
                ?? (failure == .unfinishedStart
                    ? problemOfUnfinishedStart(why) : problemOfStop(why))
        case .refused(let why): problemOfRefusal(why)
        case .unusable(let why):
            NodeProblem(
                .unobserved, kind: "erlangUnusable", "the agent cannot run Erlang: \(why)",
                advice:
                    "install the Erlang that the broker uses, and let the agent's user run its `erl`\(alsoTLS)"
            )
        case .silent(let why):
            NodeProblem(
                .serverSilent, kind: "serverSilent", "the broker does not work: \(why)",
                advice: isKnown ? "restart it" : "wait until it has started")
        case .failed(let why):
            NodeProblem(
                .unobserved, kind: "observationFailed", "the broker cannot be observed: \(why)",
                advice: "look for the cause in the logs of the broker and of its agent, "
                    + "and check that Muster supports this release of RabbitMQ\(alsoTLS)")
        }
    }

    private static let absence = "the broker does not run"

    private var alsoTLS: String {
        options.security.map { "; also check --rabbitmq-tls, now \($0)" } ?? ""
    }

    /// The log still has an error about the data after a person has moved that data away.
    private var bootFailure: BootFailure? {
        guard let failure = options.disk.log.bootFailure else { return nil }
        return failure.kind.isAboutData && !options.disk.hasBrokerData ? nil : failure
    }

    private var renewal: String {
        "keep the broker stopped, and move the folder \(options.disk.brokerFolder) to another place. Muster then starts "
            + "it empty, and it copies its quorum queues from the others. If it had the only copy of a queue, such as a "
            + "classic one, Muster reports that and waits for you"
    }

    /// A full disk can leave half an entry in the index. The broker's other queues need not suffer from that.
    private var problemOfDamagedIndex: NodeProblem? {
        guard let place = options.disk.log.folderOfDamagedIndex else { return nil }
        let folder = "\(options.disk.brokerFolder)/\(place)"
        // The file is gone when a person has moved the folder.
        guard let note = try? LocalFile.read(folder + "/.queue_name", max: 4096),
            let names = String(decoding: note, as: UTF8.self).firstMatch(
                of: /VHOST: (.*)\nQUEUE: (.*)/)
        else { return nil }
        return NodeProblem(
            .serverDown, kind: "queueIndexDamaged", about: [String(names.2), String(names.1)],
            "RabbitMQ cannot start, because the index of the classic queue \(names.2) in the virtual host \(names.1) is damaged",
            advice:
                "to give up the messages of that queue, stop the broker, move only the folder \(folder) out of the data directory, "
                + "and start the broker. All other queues keep their messages")
    }

    /// For a stopped broker whose folder has only remains of its data.
    var problemOfRemains: NodeProblem {
        NodeProblem(
            .serverDown, kind: .brokerAbsent.refined("incompleteData"),
            "\(Self.absence), and its data is incomplete, as after an interrupted first start",
            advice: renewal)
    }

    private func problemOfAbsence(_ why: String) -> NodeProblem {
        let text = "\(Self.absence): \(why)"
        guard isKnown else {
            return NodeProblem(
                .serverDown, kind: .brokerAbsent, text,
                advice: "start it, or correct --rabbitmq and --rabbitmq-port")
        }
        if options.cookie.isTooOpenForErlang {
            return NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("cookieTooOpen"),
                "\(Self.absence), and other users can access the cookie file \(options.cookie.path). Erlang does not start with such a file",
                advice:
                    "if that is the broker's own file, run `chmod 400` on it; then start it, and read its log if it ends again"
            )
        }
        if start == .failed || bootFailure != nil { return problemOfFailedStart }
        if let file = options.disk.untriedConfiguration {
            return NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("settingsUntried"),
                "\(Self.absence), and has not started since \(file) was changed",
                advice:
                    "start it; if it ends at once, that change probably has a mistake. The output of its service names it, as in "
                    + "`journalctl -u rabbitmq-server`, because the broker has not opened its log by then"
            )
        }
        let advice = "start it; if it ends again, its log or the output of its service says why"
        return switch options.disk.log.ending {
        case .orderly:
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("stopped"),
                "\(Self.absence), and its log ends with an orderly stop",
                advice: advice)
        case .sudden:
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("crashed"),
                "\(Self.absence), and its log shows no orderly stop, so it has crashed, was killed or has lost power",
                advice: advice + ". `dmesg` shows whether the machine ran out of memory")
        case nil: NodeProblem(.serverDown, kind: .brokerAbsent, text, advice: advice)
        }
    }

    /// It stays the same while a service manager repeats the start, so that the finding keeps its beginning.
    private var problemOfFailedStart: NodeProblem {
        let (text, log) = ("\(Self.absence), and its last start has failed", options.disk.log)
        guard let failure = bootFailure else {
            return NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("startFailed"),
                "\(text) or was interrupted",
                advice:
                    "look for the cause in the broker's log, correct it, and start it; only if its data is damaged, \(renewal)"
            )
        }
        return switch failure.kind {
        case .damagedData:
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("startFailed.damagedData"),
                "\(text), because its data is damaged (\(failure.words))",
                advice: renewal)
        case .outdatedSchema:
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("startFailed.outdatedSchema"),
                "\(text), because Mnesia cannot merge its schema with that of the others. That happens if a broker fails while another one joins",
                advice:
                    "stop the broker, and replace its file \(options.disk.brokerFolder)/schema.DAT with a copy of the "
                    + "schema.DAT of a working broker. Then start it. That file has no queues or messages"
            )
        case .replacedDisk:
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("startFailed.replacedDisk"),
                "\(text), because the broker has joined the cluster with another disk meanwhile. The others no longer accept this one",
                advice: renewal)
        case .portInUse:
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("startFailed.portInUse"),
                "\(text), because one of its ports is in use (\(failure.words))",
                advice:
                    "stop the program that `ss -ltnp` shows at that port, or look for a second listener with that port in rabbitmq.conf; then start it"
            )
        case .other:
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("startFailed.other"),
                "\(text): \(failure.words)",
                advice:
                    "correct that error, which \(log.path) has in full, and start it; only if its data is damaged, \(renewal)"
            )
        }
    }

    private var problemOfRefusedStart: NodeProblem? {
        // The next observation reports a cookie that cannot be read.
        guard case .refused(let other)? = (try? options.cookie.read()).map(cookies.lastAnswer)
        else {
            return nil
        }
        return NodeProblem(
            .serverDown, kind: "startWithRefusedCookie", about: ["\(other)"],
            "RabbitMQ does not start, and \(other) refuses this broker's cookie",
            advice:
                "put the cookie of the other brokers into \(options.cookie.path), which the agent reads, and "
                + "restart the broker with that cookie; if they have the same cookie, "
                + "look for the cause in the broker's log\(alsoTLS)")
    }

    /// While no broker works, one that starts waits for those that have stopped after it, or for a majority.
    private func problemOfUnfinishedStart(_ why: String) -> NodeProblem {
        // A node that Muster has admitted may never have run a broker.
        let noted = options.disk.notedBrokers
        let others = roster.others(than: options.node).filter {
            $0.hasQueue || noted?.contains($0.node.text) ?? true
        }
        let absent = others.filter { record in
            record.liveness != .up || record.problems.contains { $0.isOf(.brokerAbsent) }
        }
        let isAnyWorking = others.contains { record in
            record.liveness == .up && !record.problems.contains(where: \.code.meansServerFailure)
        }
        if absent.isEmpty || isAnyWorking {
            return start == .failed ? problemOfFailedStart : problemOfRunningStart(why)
        }
        let awaited = absent.prefix(8).map(\.node)
        var problem = NodeProblem(
            .serverDown, kind: "starting.awaitsOthers",
            "\(why), and probably waits for \(awaited.map(\.text).joined(separator: " "))",
            advice:
                "leave the brokers that wait running, and start them again if they give up. "
                + "Do not use `force_boot` while the missing brokers can return, because they may have newer data. "
                + "With Mnesia, if their disks are lost: take the waiting broker that was the last to serve clients, stop it, "
                + "run `rabbitmqctl force_boot` there, and start it. Queues that were declared after it had stopped are lost"
        )
        problem.awaited = awaited
        return problem
    }

    private func problemOfRunningStart(_ why: String) -> NodeProblem {
        let (log, crash) = (options.disk.log.path, options.disk.log.crashDuringStart)
        let text =
            why + (start == .slow ? ", after more than two minutes" : "")
            + (crash.map { ", and one of its processes has crashed meanwhile (\($0))" } ?? "")
        if start == .slow {
            return NodeProblem(
                .serverDown, kind: "starting.slowly", text,
                advice:
                    "if the broker's log shows no progress, restart it; only if its data is damaged, \(renewal)"
            )
        }
        let advice =
            crash == nil
            ? "wait for up to two minutes; the broker's log shows its progress"
            : "if \(log) shows no progress after that error, the start hangs. Stop the broker, and delete nothing: "
                + "the damaged file need not be the one in the error. A crash can leave small files empty, which "
                + "`find \(options.disk.brokerFolder)/msg_stores -type f -empty` lists. Compare them with a working broker's "
                + "or a backup, and repair them before the next start"
        return NodeProblem(
            .serverDown, kind: crash == nil ? "starting" : "starting.afterCrash", text,
            advice: advice)
    }

    /// The process can outlast a failed start, and a service manager then sees nothing to start.
    private func problemOfStop(_ why: String) -> NodeProblem {
        NodeProblem(
            .serverDown, kind: "applicationStopped", why,
            advice:
                "run `\(options.node.rabbitmqctl) start_app` on its machine, unless RabbitMQ is "
                + "starting or has paused for a network partition; if the command fails or hangs, "
                + "the broker's service needs a restart")
    }

    private func problemOfRefusal(_ why: String) -> NodeProblem {
        let text = "the broker cannot be asked: \(why)"
        let correction = "correct --rabbitmq-cookie, now \(options.cookie.path)"
        // `why` then says what is wrong with the file.
        guard let cookie = try? options.cookie.read() else {
            return NodeProblem(.accessRefused, kind: "cookieUnreadable", text, advice: correction)
        }
        return switch cookies.lastAnswer(about: cookie) {
        case .accepted(let other):
            NodeProblem(
                .accessRefused, kind: "cookieOfBrokerDiffers", about: ["\(other)"],
                "the broker refuses the agent's cookie, which \(other) accepts",
                advice: "restart the broker with the cookie of the other brokers, which is in "
                    + "\(options.cookie.path)\(alsoTLS)")
        case .refused(let other):
            NodeProblem(
                .accessRefused, kind: "cookieOfAgentDiffers", about: ["\(other)"],
                "the broker refuses the agent's cookie, and so does \(other)",
                advice: correction + alsoTLS)
        case .unknown:
            NodeProblem(
                .accessRefused, kind: "cookieRefused", text,
                advice: "\(correction); if that file has the cookie of the other brokers, "
                    + "restart this broker with that cookie\(alsoTLS)")
        }
    }
}
