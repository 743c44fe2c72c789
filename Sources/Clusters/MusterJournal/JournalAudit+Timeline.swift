internal import MusterChain
package import MusterLog
package import MusterModel

extension JournalAudit {
    /// Reads ranges of the journal and of the input topics, in the order of their append times.
    ///
    /// - Parameter onProgress: told how many records were checked so far.
    package mutating func read(
        _ spans: [(key: TopicPartition, value: Range<Offset>)], of log: any EventLog,
        onProgress: (Int) -> Void
    ) async throws {
        var section = TimelineSection()
        // Other threads parse what comes next while this one checks.
        var parsing: [Task<TimelineSection, Never>] = []
        var doneCount = 0
        func beginParsing() {
            let full = exchange(&section, with: TimelineSection())
            parsing.append(Task.detached { full.parsed() })
        }
        func checkOldest() async {
            doneCount += check(await parsing.removeFirst().value)
            onProgress(doneCount)
        }
        try await TimelineReader.read(log, spans) { run in
            for index in run.indices {
                section.append(run.batch, index)
                guard section.isFull else { continue }
                beginParsing()
                if parsing.count == Self.parsingMax { await checkOldest() }
            }
        }
        beginParsing()
        while !parsing.isEmpty { await checkOldest() }
    }

    /// With so many threads that parse, the check is the slower part.
    private static let parsingMax = 4

    /// - Returns: the number of records.
    private mutating func check(_ section: TimelineSection) -> Int {
        for ((batch, index), content) in zip(section.records, section.contents) {
            switch content {
            case .journal(let decisions):
                read(batch[index], decisions, of: batch.partition.partition)
            case .input(let input): ingest(batch[index], input, of: batch.partition)
            }
        }
        return withExtendedLifetime(section) { section.records.count }
    }
}

/// Consecutive records of a timeline: enough to be worth a task.
private struct TimelineSection: Sendable {
    enum Content: Sendable {
        case journal(AuditParser.Decisions?)
        case input(AuditParser.TopicInput?)
    }

    private(set) var records: [(batch: RecordBatch, index: Int)] = []
    /// One for each record; empty until they are parsed.
    private(set) var contents: [Content] = []
    private var bytes = 0

    var isFull: Bool { bytes >= 256 << 10 }

    mutating func append(_ batch: RecordBatch, _ index: Int) {
        records.append((batch, index))
        bytes += batch[index].value?.count ?? 0
    }

    func parsed() -> Self {
        let parser = AuditParser()
        var section = self
        section.contents = records.map { batch, index in
            batch.partition.topic == .journal
                ? .journal(parser.decisions(batch[index])) : .input(parser.input(batch, index))
        }
        return section
    }
}
