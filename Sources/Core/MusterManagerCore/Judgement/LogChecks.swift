internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterRuntime
internal import MusterValues

/// The checks behind a `LogJudgement`.
struct LogChecks {
    typealias Finding = LogJudgement.Finding

    let log: any EventLog
    let report: LogReport
    let now: Timestamp

    /// A transaction of another client that is open for longer counts as stuck.
    private static let transactionMax = Duration.seconds(10)
    /// Managers hand a partition over within this time.
    private static let handOverMax = Duration.seconds(15)

    func findings(_ search: () async throws -> [LostInputs]) async throws -> [Finding] {
        let full = try await Finding.fullDisk(of: log)
        let faults = log.faults.compactMap(Self.finding)
        let found = faults + settings + (full.map { [$0] } ?? [])
        // Managers cannot report, and partitions may not answer.
        if faults.contains(where: { $0.weight == .suspends }) { return found }
        // Without a journal, nothing else can be judged. Managers give their partitions up then.
        let broken = try await checking("whether the journal is whole", brokenJournal)
        if broken.contains(where: { $0.aspect == .journal }) { return found + broken }
        let lost = try await checking("whether inputs were deleted") {
            lostInputs(try await search())
        }
        let hidden = try await checking("whether inputs are hidden", hiddenInputs)
        let unowned = try await checking("whether managers work on the log") {
            try await ownership(isFull: full != nil)
        }
        return found + broken + lost + hidden + unowned
    }

    /// Nil for a fault of this process alone. Its own errors name that, and the log has just answered.
    private static func finding(about fault: BrokerFault) -> Finding? {
        let weight: LogJudgement.Weight
        switch fault.cause {
        case .replicas: weight = .suspends
        case .quota: weight = .warning
        case .login, .tls, .permission, .address, .unreachable, .recordSize, .renewal: return nil
        }
        return Finding(
            aspect: .brokers, weight: weight, cause: fault.symptom, steps: [fault.remedy],
            fault: fault.cause)
    }

    /// Runs a check. If this user lacks the permission for the check, the result is a warning.
    private func checking(_ question: String, _ check: () async throws -> [Finding]) async throws
        -> [Finding]
    {
        do {
            return try await check()
        } catch LogError.permission(_, let reason) {
            let sentence = "it is not known \(question): \(reason)"
            return [Finding(aspect: .rights, weight: .warning, cause: sentence)]
        } catch LogError.topicMissing
            where report.findings.contains(where: { $0.severity == .missing })
        {
            // The findings about the settings name the topic.
            return []
        }
    }

    private var settings: [Finding] {
        LogReport.Severity.allCases.flatMap { severity in
            let isProblem = severity == .blocking || severity == .missing
            return LogReport.sentences(report.findings.filter { $0.severity == severity }).map {
                Finding(aspect: .settings, weight: isProblem ? .problem : .warning, cause: $0)
            }
        }
    }

    // MARK: Lost records

    private func brokenJournal() async throws -> [Finding] {
        var doAllStartAtZero = true
        let partitions = try await log.partitions(of: .journal)
        for number in partitions where doAllStartAtZero {
            let range = try await log.range(of: TopicPartition(.journal, number))
            doAllStartAtZero = range.lowerBound == .zero && !range.isEmpty
        }
        // Offset ranges are much cheaper to get than the headers, and usually suffice.
        if doAllStartAtZero && !partitions.isEmpty { return [] }
        do {
            _ = try await JournalHeaders(of: log)
            return []
        } catch let failure as JournalFailure {
            return [Finding(aspect: .journal, weight: .suspends, cause: failure.description)]
        }
    }

    private func lostInputs(_ lost: [LostInputs]) -> [Finding] {
        if lost.isEmpty { return [] }
        return [Finding(aspect: .inputs, weight: .problem, cause: LostInputs.advice(lost))]
    }

    // MARK: Hidden records

    private func hiddenInputs() async throws -> [Finding] {
        let count = max(1, try await log.journalPartitionCount() ?? 1)
        var found: [Finding] = []
        for topic in Topic.allCases where topic.isInput {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                guard let held = try await log.heldBack(place, since: now - Self.transactionMax)
                else { continue }
                found.append(
                    Finding(
                        aspect: .inputs, weight: .suspends,
                        cause: sentenceAboutHiddenInputs(place, held),
                        topic: topic, partitions: [number % count]))
            }
        }
        return found
    }

    private func sentenceAboutHiddenInputs(_ place: TopicPartition, _ held: Range<Offset>) -> String
    {
        let name = report.topics.first { $0.topic == place.topic }?.name ?? place.topic.name
        return "an open transaction of another client blocks the inputs in \(place.topic.name) "
            + "\(place.partition) from offset \(held.lowerBound) on: no manager can read them before "
            + "it ends; find its producer with `kafka-transactions.sh describe-producers --topic "
            + "\(name) --partition \(place.partition)`, and let it commit or abort"
    }

    // MARK: Partitions without a manager

    private func ownership(isFull: Bool) async throws -> [Finding] {
        guard let count = try await log.journalPartitionCount() else { return [] }
        let live = try await LiveManagers.find(in: log, now: now)
        if live.isMissing, try await isManagerExpected(live) {
            return [missingManager(since: live.lastReport, isFull)]
        }
        var found = Set(live.managers.map(\.record.warning)).subtracting([""]).sorted().map {
            Finding(aspect: .managers, weight: .warning, cause: $0)
        }
        found += Set(live.managers.map(\.record.problem)).subtracting([""]).sorted().map {
            Finding(aspect: .kubernetes, weight: .problem, cause: $0)
        }
        let faults = Dictionary(grouping: live.managers.map(\.record), by: \.fault)
        for (fault, managers) in faults.sorted(by: { $0.key < $1.key }) where !fault.isEmpty {
            found.append(
                Finding(
                    aspect: .brokers, weight: .problem, cause: fault,
                    partitions: managers.flatMap(\.partitions).sorted()))
        }
        let unownedPartitions = live.unownedPartitions(of: count, since: now - Self.handOverMax)
        if !unownedPartitions.isEmpty, let group = live.managers.first?.record.group {
            let sentence = sentenceAboutUnownedPartitions(unownedPartitions, group: group)
            found.append(
                Finding(
                    aspect: .ownership, weight: .suspends, cause: sentence,
                    partitions: unownedPartitions))
        }
        return found
    }

    /// A new log needs no manager yet. A restored one has decisions without any report, and so has a log
    /// in which compaction has removed the last report.
    private func isManagerExpected(_ live: LiveManagers) async throws -> Bool {
        if live.lastReport != nil { return true }
        return try await log.ranges(of: [.journal]).values.contains { $0.upperBound.value > 1 }
    }

    /// The log does not show whether a manager is stopped or cannot write, so the finding names both.
    private func missingManager(since last: Timestamp?, _ isFull: Bool) -> Finding {
        let known =
            "no manager has reported"
            + (last.map { " since \(RFC3339.text(milliseconds: $0.milliseconds))" } ?? "")
        if isFull {
            return Finding(
                aspect: .managers, weight: .problem,
                cause: known + "; while the disk is full, one may run nevertheless", since: last)
        }
        return Finding(
            aspect: .managers, weight: .problem,
            cause: known
                + ", so no decisions are made: none runs, or it hangs, or it cannot write to the log",
            steps: [
                "start one with `muster manager`, or read the output of the one that runs, and restart it",
                "`muster doctor --write` tests whether the log, which is Muster's own database, accepts writes",
            ], since: last)
    }

    private func sentenceAboutUnownedPartitions(_ partitions: [Int32], group: String) -> String {
        let numbers = partitions.map(String.init).joined(separator: ", ")
        let known =
            "managers run, but none works on partition \(numbers) of the journal, so nothing is "
            + "decided for the clusters there"
        guard !report.brokers.isEmpty,
            let journal = report.topics.first(where: { $0.topic == .journal })
        else { return known + "; read the output of the managers" }
        let name = journal.name.dropLast(Topic.journal.name.count) + group
        return known + "; another program may use their consumer group: find it with "
            + "`kafka-consumer-groups.sh --describe --members --group \(name)`, and give it another group"
    }
}
