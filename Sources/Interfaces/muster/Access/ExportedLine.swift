import MusterRuntime
import MusterWire

/// A record of the journal in a line of an export.
///
/// A line is the value itself, as in the guide, or has the format of `kcat -J`, `sqlite3 -json` or
/// `sqlite3 -csv`. Other columns may precede the value.
struct ExportedLine {
    /// The value, byte for byte. If the line contains none, the line itself.
    let value: [UInt8]
    /// The number of the partition, if the tool exports it.
    let partition: Int32?
    let form: Form

    enum Form {
        /// A row of JSON with a value.
        case row
        /// It begins like such a row, but is not JSON.
        case brokenRow
        case other
    }

    init(_ line: [UInt8], _ json: JSONReader) {
        var text = line[...]
        // A value does not end with white space, but editors may add a carriage return or spaces.
        while let last = text.last, last <= 0x20 { text.removeLast() }
        while let first = text.first, first <= 0x20 { text.removeFirst() }
        if Self.isRecord(text) {
            self.init(value: Array(text))
            return
        }
        do {
            self = try Self.row(text, json) ?? Self(value: Self.column(of: text) ?? Array(text))
        } catch {
            self.init(value: Array(text), form: .brokenRow)
        }
    }

    /// Whether the value is neither empty nor a whole JSON object or list.
    func isFragment(_ json: JSONReader) -> Bool {
        guard let first = value.first else { return false }
        return !"{[".utf8.contains(first) || (try? json.read(value, .exact) { _ in }) == nil
    }

    /// The advice for a file without records.
    ///
    /// - Parameter start: the first byte of the file that is not a space.
    static func advice(_ start: UInt8?) -> EscapedText {
        if start == UInt8(ascii: "[") || start == UInt8(ascii: "{") {
            return "write one record on each line: `jq -c '.[]' FILE`"
        }
        return "export each partition from its first record, one value on each line; the reference "
            + "of the journal describes this"
    }

    private init(value: [UInt8], partition: Int32? = nil, form: Form = .other) {
        self.value = value
        self.partition = partition
        self.form = form
    }

    /// The last column of a row of CSV, if it is a record. That is always in quotes, and its own quotes are doubled.
    private static func column(of row: ArraySlice<UInt8>) -> [UInt8]? {
        guard
            let start = row.firstRange(of: #""{""cluster"":"#.utf8)
                ?? row.firstRange(of: #""{""journal"":"#.utf8)
        else { return nil }
        return Array(row[start.lowerBound...].dropFirst().dropLast()).replacing(
            "\"\"".utf8, with: "\"".utf8)
    }

    private static func isRecord(_ text: ArraySlice<UInt8>) -> Bool {
        text.starts(with: #"{"journal":"#.utf8) || text.starts(with: #"{"cluster":"#.utf8)
    }

    /// A JSON row: kcat names the value `payload`, sqlite3 uses the name of the query.
    private static func row(_ text: ArraySlice<UInt8>, _ json: JSONReader) throws -> ExportedLine? {
        var text = text
        if text.first == UInt8(ascii: "[") { text.removeFirst() }
        while let last = text.last, last == UInt8(ascii: ",") || last == UInt8(ascii: "]") {
            text.removeLast()
        }
        guard text.first == UInt8(ascii: "{") else { return nil }
        return try json.read(Array(text), .exact) { root throws(JSONReadError) -> ExportedLine? in
            var object = try root.object()
            let member = object.member("payload") ?? object.member("value")
            // A record without a value has null here.
            guard let value = try? member?.string() else { return nil }
            // Without a valid number, the cluster of the record names the partition.
            let partition: Int64? = try? object.member("partition")?.integer()
            return ExportedLine(
                value: Array(value.utf8),
                partition: partition.flatMap { $0 < 0 ? nil : Int32(exactly: $0) }, form: .row)
        }
    }
}
