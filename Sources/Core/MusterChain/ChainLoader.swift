import MusterFormat
package import MusterLog
package import MusterValues

/// Why a projection cannot be loaded.
package enum ProjectionError: Error, Sendable {
    /// There is a log, but no manager has created a journal in it.
    case empty(log: String)
}

extension ProjectionError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .empty(let log):
            "the log \(log) has no journal yet; start a manager on it, which begins one"
        }
    }
}

/// Loads a projection.
package struct ChainLoader<State: ClusterFold> {
    /// What it loads.
    package typealias Projection = ChainProjection<State>

    /// Whether snapshots are used; without them everything is folded from the start.
    package var usesSnapshots = true
    package var decoding = Decoding()
    /// Only the journal partition of this cluster is read; nil: all of them.
    package var cluster: ClusterID?
    /// Only these journal partitions are folded, for a manager that takes them over; nil: all of them.
    package var partitions: Set<Int32>?
    /// Whether the other clusters of that partition may be passed over. They are folded nevertheless if
    /// snapshots are used and `cluster` has none, because it may then be new or misspelled.
    package var leavesOutOtherClusters = false
    /// Told of every record read: how many so far, and how many there are in all.
    package var onProgress: ((UInt64, UInt64) -> Void)?
    /// Gets the records of the journal in order, before they are folded.
    package var onRead: (@Sendable (RecordBatch) async throws -> Void)?
    package var observer = Projection.Observer()

    package init() {}

    /// Reads the journal of a log up to the end that it has now, or a little further.
    package func load(_ log: any EventLog) async throws -> Projection {
        guard let count = try await log.journalPartitionCount() else {
            // These fail if the topic may only not be seen, or if it was lost.
            _ = try await log.partitions(of: .journal)
            _ = try await JournalHeaders(of: log)
            throw ProjectionError.empty(log: log.url)
        }
        return try await load(log, partitions: count)
    }

    /// - Parameter count: the number of partitions, as far as it is known without their headers.
    private func load(_ log: any EventLog, partitions count: Int32) async throws -> Projection {
        var projection = Projection()
        projection.reader.decoding = decoding
        // What people need is made once, from the last state.
        projection.reader.decoding.isForPeople = false
        let only = cluster.map { Partitioner.partition(of: $0, count: UInt32(count)) }
        let partitions = (0..<count).filter {
            $0 == only ?? $0 && self.partitions?.contains($0) != false
        }
        var ranges = SortedMap<Int32, Range<Offset>>()
        for partition in partitions {
            let range = try await log.range(of: TopicPartition(.journal, partition))
            ranges[partition] = range
            if let header = try await log.journalHeader(of: partition, in: range)?.value {
                try projection.reader.take(header: header, of: partition)
            }
        }
        // Reading all headers fails if a partition was lost.
        if projection.reader.headers.count < partitions.count,
            let header = try await JournalHeaders(of: log).header, header.partitions < count
        {
            return try await load(log, partitions: Int32(header.partitions))
        }
        if projection.reader.header == nil { throw ProjectionError.empty(log: log.url) }
        projection.only = leavesOutOtherClusters ? cluster : nil
        if usesSnapshots { try await beginWithSnapshots(log, partitions, &projection) }
        try await readJournal(log, ranges, &projection)
        if decoding.isForPeople { projection.reader.prepareForPeople() }
        return projection
    }

    private func beginWithSnapshots(
        _ log: any EventLog, _ partitions: [Int32], _ projection: inout Projection
    ) async throws {
        if let only = projection.only {
            var narrow = projection
            try await readSnapshots(log, partitions, &narrow)
            if narrow.reader.index(of: only) != nil { return projection = narrow }
            projection.only = nil
        }
        try await readSnapshots(log, partitions, &projection)
    }

    private func readJournal(
        _ log: any EventLog, _ ranges: SortedMap<Int32, Range<Offset>>,
        _ projection: inout Projection
    ) async throws {
        try await log.withReader(for: .history) { reader in
            var open: [Int32: Offset] = [:]
            var total: UInt64 = 0
            for (partition, range) in ranges {
                let from = max(projection.reader.positions[partition] ?? .zero, range.lowerBound)
                projection.reader.skip(to: from, of: partition)
                if from < range.upperBound {
                    open[partition] = range.upperBound
                    total += range.upperBound.value - from.value
                    reader.assign(TopicPartition(.journal, partition), from: from)
                }
            }
            var covered: [Int32: Offset] = [:]
            for cluster in projection.reader.clusters {
                covered[cluster.partition] = max(covered[cluster.partition] ?? .zero, cluster.from)
            }
            let (only, decoding) = (projection.only, projection.reader.decoding)
            // Other threads parse what comes next while this one folds.
            var parsing: [Task<ParsedBatch<State>, Never>] = []
            while !open.isEmpty || !parsing.isEmpty {
                if !open.isEmpty, parsing.count < Self.parsingMax {
                    parsing += try await fetch(log, reader, &open).map { batch in
                        let start = covered[batch.partition.partition] ?? .zero
                        return Task.detached {
                            ParsedBatch(batch, from: start, only: only, decoding)
                        }
                    }
                    continue
                }
                let batch = await parsing.removeFirst().value
                try projection.read(
                    batch.records, parsed: batch.parsed, observer)
                onProgress?(projection.recordCount, total)
            }
        }
    }

    /// With so many threads that parse, the fold is the slower part.
    private static var parsingMax: Int { 4 }

    /// The next records.
    ///
    /// - Parameter open: the partitions that are not read to their ends, with these ends.
    private func fetch(
        _ log: any EventLog, _ reader: any LogReader, _ open: inout [Int32: Offset]
    ) async throws -> [RecordBatch] {
        let batches = try await reader.next(max: 1024, waitingUpTo: .seconds(5))
        for batch in batches { try await onRead?(batch) }
        finish(batches, reader, &open)
        if batches.isEmpty {
            // A reader returns nothing to a cancelled task.
            try Task.checkCancellation()
            try await closeGaps(log, &open)
        }
        return batches
    }

    private func finish(
        _ batches: [RecordBatch], _ reader: any LogReader, _ open: inout [Int32: Offset]
    ) {
        for batch in batches {
            let partition = batch.partition
            if let end = open[partition.partition], batch.next >= end {
                open[partition.partition] = nil
                reader.unassign(partition)
            }
        }
    }

    /// An end behind a gap may never be reached by a record.
    private func closeGaps(_ log: any EventLog, _ open: inout [Int32: Offset]) async throws {
        for partition in open.keys.sorted() {
            let range = try await log.range(of: TopicPartition(.journal, partition))
            if range.isEmpty { open[partition] = nil }
        }
    }
}
