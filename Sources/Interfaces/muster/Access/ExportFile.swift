import MusterCommandLine
import MusterRuntime
import MusterWire

/// A file with an export of the journal, as `--file` names it: `FILE` or `PARTITION=FILE`.
struct ExportFile {
    /// The partition that was named with it.
    let partition: Int32?
    private let file: LineFile

    init(_ argument: String) throws(CommandError) {
        let (partition, path) = Self.parts(of: argument)
        self.partition = partition
        file = try LineFile(path, of: .records)
    }

    var name: String { file.name }

    /// Splits `2=FILE`. The number is optional.
    static func parts(of argument: String) -> (partition: Int32?, path: String) {
        let digits = argument.prefix { ("0"..."9").contains($0) }
        guard !digits.isEmpty, argument.dropFirst(digits.count).first == "=",
            let number = Int32(digits)
        else { return (nil, argument) }
        return (number, String(argument.dropFirst(digits.count + 1)))
    }

    /// The sum of the files' lengths; nil if none has a length.
    static func length(of files: [ExportFile]) -> Int64? {
        let total = files.compactMap(\.file.length).reduce(0, +)
        return total > 0 ? total : nil
    }

    /// Passes the lines to `body` in order, with their numbers from 1.
    ///
    /// A journal may contain values that are no records, so a strange line proves no damage. But
    /// every tool ends its lines. If the last one has no end and no whole value, the file is cut off.
    /// The same holds for a broken row in a file of JSON rows, whatever follows it.
    ///
    /// - Parameter done: counts the bytes that `progress` shows.
    /// - Returns: the number of the line that is cut off, which `body` does not get; nil if there is none.
    func read(
        _ progress: ProgressBar, done: inout Int64,
        _ body: (_ line: ExportedLine, _ number: Int) async throws -> Void
    ) async throws -> Int? {
        let json = JSONReader()
        var hasRows = false
        var cut: Int?
        let unended = try await file.readEndedLines { text, number in
            let line = ExportedLine(text, json)
            hasRows = hasRows || line.form == .row
            if hasRows, line.form == .brokenRow {
                cut = cut ?? number
            } else {
                try await body(line, number)
            }
            done += Int64(text.count + 1)
            progress.update(done)
        }
        guard let (text, number) = unended else { return cut }
        let line = ExportedLine(text, json)
        if line.isFragment(json) { return cut ?? number }
        try await body(line, number)
        return cut
    }

    /// Says that a file is cut off in this line.
    func cutOff(in number: Int) -> String {
        "\(name) is cut off in the middle of a record, in line \(number)"
    }
}
