import MusterCommandLine
import MusterCore
import MusterLog
import MusterModel
import MusterRuntime
import MusterWire

/// Loads exported copies of the journal into a log in memory, so that every history command can
/// read them.
///
/// A file may contain one partition or several. The cluster named in each record determines its
/// partition.
struct ExportedJournal {
    private let log: MemoryLog
    private let json = JSONReader()
    private var header: (value: JournalHeader, bytes: [UInt8])?
    /// The partitions that have their header.
    private var begun: Set<Int32> = []
    /// Whether a record came before any header.
    private var isHeadless = false
    /// The number of lines that are not records, and the place of the first one.
    private var strange: (count: Int, first: EscapedText) = (0, "")
    /// The first byte that is not a space.
    private var start: UInt8?

    /// Reads the files. The caller must close the log.
    ///
    /// - Parameter files: paths, each with or without the number of its partition.
    static func open(_ files: [String], _ call: Invocation) async throws -> any EventLog {
        let sources = try files.map(ExportFile.init)
        let name = sources.map(\.name).joined(separator: ", ")
        var journal = ExportedJournal(name)
        let total = ExportFile.length(of: sources)
        let progress = ProgressBar("reading the copy", total: total, call.context)
        defer { progress.end() }
        var done: Int64 = 0
        for source in sources {
            let cut = try await source.read(progress, done: &done) { line, number in
                try await journal.take(line, number, of: source.name)
            }
            if let cut, journal.header != nil {
                throw CommandError(
                    .failed, "\(source.cutOff(in: cut))",
                    advice: "export it again, or delete that line to read the records before it")
            }
        }
        guard journal.header != nil else {
            throw CommandError(
                .notFound,
                journal.isHeadless
                    ? "\(name) does not begin with the journal's header"
                    : "no line of \(name) is a journal record",
                advice: ExportedLine.advice(journal.isHeadless ? nil : journal.start))
        }
        if journal.strange.count > 0 {
            let lines = counted(journal.strange.count, "line")
            call.output.note(
                """
                warning: \(lines) without a record ignored, the first at \(journal.strange.first)
                """)
        }
        return journal.log
    }

    private init(_ name: String) {
        // Answers have the times of the decisions.
        log = MemoryLog(MemoryStore { .zero }, url: name)
    }

    private mutating func take(_ line: ExportedLine, _ number: Int, of file: String) async throws {
        start = start ?? line.value.first
        if JournalHeader.begins(line.value) { return try await begin(line.value, of: file) }
        guard let envelope = JournalEnvelope(of: line.value) else {
            if line.value.isEmpty { return }
            if strange.count == 0 { strange.first = "\(file):\(number)" }
            strange.count += 1
            return
        }
        guard let header else {
            isHeadless = true
            return
        }
        let partition = Partitioner.partition(of: envelope.cluster, count: header.value.partitions)
        if begun.insert(partition).inserted { append(header.bytes, partition) }
        append(line.value, partition)
    }

    private mutating func begin(_ bytes: [UInt8], of file: String) async throws {
        if let header {
            guard header.bytes == bytes else {
                throw CommandError.usage(
                    "\(file) is a copy of another log than the previous file or partition",
                    advice: "use only copies of one log")
            }
            return
        }
        let value: JournalHeader
        do {
            value = try JournalHeader(bytes, reader: json)
        } catch {
            throw CommandError(.failed, "the header in \(file) cannot be read: \(error)")
        }
        header = (value, bytes)
        let count = Int32(clamping: value.partitions)
        try await log.createTopics([
            TopicSettings(.journal, partitions: count, cleanup: .delete(retention: nil)),
            TopicSettings(.snapshots, partitions: count, cleanup: .compact),
        ])
    }

    private func append(_ value: [UInt8], _ partition: Int32) {
        log.submit(
            NewRecord(TopicPartition(.journal, partition), key: nil, headers: [], value: value)
        ) { _ in }
    }
}
