import MusterCommandLine
import MusterJournal
import MusterModel
import MusterRuntime
import MusterWire

/// Finds the journal partition of each record in exported files.
///
/// Some exports name the partition. Otherwise it follows from the cluster of the record. Each
/// partition begins with a header, so a file with several headers contains several partitions. In a
/// file with one header, a record of another partition is misplaced.
struct CopiedPartitions {
    /// A line of a file, with its partition.
    struct Line {
        let partition: Int32
        let number: Int
        let value: [UInt8]
    }

    /// A file that a person has named.
    private struct File {
        let name: String
        let index: Int
        /// The partition that was named with it.
        let given: Int32?
        /// The partition of the last record.
        var last: Int32?
        /// Lines without a known partition: headers, and lines before the first decision.
        var held: [(number: Int, value: [UInt8])] = []
    }

    private var file = File(name: "", index: -1, given: nil)
    private var owners: [Int32: (name: String, index: Int)] = [:]
    /// Files with headers whose partition is not known yet.
    private var rests: [File] = []
    /// The number of partitions of the journal, from the first valid header.
    private var count: UInt32?
    private let json = JSONReader()

    /// How many lines of a file are held.
    private static let heldMax = 100_000

    /// The partitions of which records were found.
    var found: Set<Int32> { Set(owners.keys) }

    /// Whether the files have a record or a header for each partition of the journal.
    var areComplete: Bool { count.map { owners.count >= $0 } ?? false }

    /// The name of the file that contains a partition.
    func name(of partition: Int32) -> String { owners[partition]?.name ?? "?" }

    mutating func begin(_ name: String, given: Int32?) {
        file = File(name: name, index: file.index + 1, given: given)
    }

    /// The lines whose partition is known now.
    mutating func take(_ line: ExportedLine, _ number: Int) throws(CommandError) -> [Line] {
        if JournalHeader.begins(line.value), count == nil {
            // A damaged header is a finding of the audit.
            count = (try? JournalHeader(line.value, reader: json))?.partitions
        }
        if let known = file.given ?? line.partition {
            return [try put(number, line.value, in: known)]
        }
        guard let envelope = JournalEnvelope(of: line.value) else {
            if let last = file.last, !JournalHeader.begins(line.value) {
                return [try put(number, line.value, in: last)]
            }
            if file.held.count < Self.heldMax { file.held.append((number, line.value)) }
            return []
        }
        let home = count.map { Partitioner.partition(of: envelope.cluster, count: $0) }
        if let home, owners[home]?.index == file.index {
            return [try put(number, line.value, in: home)]
        }
        let header = file.held.firstIndex { JournalHeader.begins($0.value) }
        guard header != nil || file.last == nil else {
            return [try put(number, line.value, in: file.last ?? 0)]
        }
        // The partition begins here, with the first header that belongs to no other.
        let partition = home ?? free
        let before = file.held.enumerated().filter {
            $0.offset == header || !JournalHeader.begins($0.element.value)
        }
        for place in before.map(\.offset).reversed() { file.held.remove(at: place) }
        var lines: [Line] = []
        for (number, value) in before.map(\.element) {
            lines.append(try put(number, value, in: partition))
        }
        return lines + [try put(number, line.value, in: partition)]
    }

    /// Ends a file. Headers that are left belong to partitions without decisions, or are repeated.
    mutating func end() throws(CommandError) -> [Line] {
        var lines: [Line] = []
        if let last = file.last {
            for (number, value) in file.held where !JournalHeader.begins(value) {
                lines.append(try put(number, value, in: last))
            }
            file.held.removeAll { !JournalHeader.begins($0.value) }
        }
        if !file.held.isEmpty { rests.append(file) }
        return lines
    }

    /// The lines that are left after all files. Each header begins a free partition, if there is one.
    mutating func rest() throws(CommandError) -> [Line] {
        var lines: [Line] = []
        for file in rests {
            self.file = file
            for (number, value) in file.held {
                if JournalHeader.begins(value), count.map({ free < Int32(clamping: $0) }) ?? false {
                    self.file.last = free
                }
                lines.append(try put(number, value, in: self.file.last ?? free))
            }
        }
        return lines
    }

    private var free: Int32 { (0...).first { owners[$0] == nil } ?? 0 }

    private mutating func put(
        _ number: Int, _ value: [UInt8], in partition: Int32
    ) throws(CommandError) -> Line {
        if let owner = owners[partition], owner.index != file.index {
            throw .usage(
                "\(file.name) and another file both contain partition \(partition)",
                advice: "name the partitions: --file PARTITION=FILE")
        }
        owners[partition] = (file.name, file.index)
        file.last = partition
        return Line(partition: partition, number: number, value: value)
    }
}
