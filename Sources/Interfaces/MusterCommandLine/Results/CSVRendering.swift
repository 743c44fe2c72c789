import MusterRuntime

/// Writes results as CSV by RFC 4180: the rows of `-o jsonl`, with a column for each member.
///
/// The columns follow from the shape, so they are the same for every result of a command. A member of a
/// nested object has a column such as `leader.node`. Control characters are escaped as in tables.
package struct CSVRendering: Sendable {
    private let columns: [ResultPath]

    /// - Parameters:
    ///   - shape: that of the result.
    ///   - rows: the array with the rows; nil: each result is one row.
    package init(_ shape: ResultShape, rows: ResultPath?) {
        var row = rows.flatMap { shape[$0] } ?? shape
        if case .array(let element) = row.content { row = element }
        columns = Self.leaves(of: row, at: ResultPath([]))
    }

    private static func leaves(of shape: ResultShape, at path: ResultPath) -> [ResultPath] {
        guard case .object(let fields) = shape.content else { return [path] }
        return fields.flatMap { leaves(of: $0.shape, at: path + ResultPath([$0.name])) }
    }

    /// The line with the names of the columns.
    package var header: String {
        Self.line(columns.map { $0.names.isEmpty ? "value" : $0.description })
    }

    /// A line for each row.
    package func lines(_ rows: [ResultValue]) -> String {
        rows.map { row in Self.line(columns.map { row[$0].map(Self.cell) ?? "" }) }.joined()
    }

    private static func line(_ cells: [String]) -> String {
        cells.map(quoted).joined(separator: ",") + "\r\n"
    }

    /// In many countries a spreadsheet also splits a line at semicolons.
    private static func quoted(_ cell: String) -> String {
        let needsQuotes =
            cell.utf8.contains { ",;\"".utf8.contains($0) } || cell.first == " " || cell.last == " "
        guard needsQuotes else { return cell }
        // By bytes, because a combining mark makes a quote part of another character.
        let quote = UInt8(ascii: "\"")
        let inner = cell.utf8.flatMap { $0 == quote ? [quote, quote] : [$0] }
        return "\"" + String(decoding: inner, as: UTF8.self) + "\""
    }

    private static func cell(_ value: ResultValue) -> String {
        switch value {
        case .id(let number), .number(let number), .duration(let number): String(number)
        case .flag(let flag): String(flag)
        case .time(let time): RFC3339.text(milliseconds: time)
        case .text, .array, .object: keptAsText(withoutControls(words(value)))
        }
    }

    /// Unlike a table, this leaves backslashes as they are.
    private static func withoutControls(_ text: String) -> String {
        text.unicodeScalars.split(separator: "\\", omittingEmptySubsequences: false)
            .map { EscapedText.escape(String($0)) }.joined(separator: "\\")
    }

    /// A list has spaces between its elements, and an object in a list is JSON.
    private static func words(_ value: ResultValue) -> String {
        switch value {
        case .text(let text): text
        case .array(let elements): elements.map(words).joined(separator: " ")
        case .object: JSONRendering.line(value)
        case .id, .number, .duration, .flag, .time: cell(value)
        }
    }

    /// Puts an apostrophe before a text that a spreadsheet would run as a formula, or change into a
    /// number or a date.
    ///
    /// A spreadsheet that splits only at semicolons ignores the quotes of a cell in the middle of a line.
    /// So each part after a semicolon begins a cell there, and gets the same protection from formulas.
    private static func keptAsText(_ text: String) -> String {
        if changesAsValue(text) { return "'" + text }
        return text.unicodeScalars.split(separator: ";", omittingEmptySubsequences: false)
            .map { (needsApostrophe($0) ? "'" : "") + String($0) }.joined(separator: ";")
    }

    /// A text that begins with an apostrophe gets one too, so that programs can undo this.
    private static func needsApostrophe(_ text: Substring.UnicodeScalarView) -> Bool {
        let first = text.first { !$0.properties.isWhitespace && $0 != "\"" }
        return first.map("=+-@'".unicodeScalars.contains) ?? false
    }

    /// Whether a text looks like a number, a date or a truth value, such as `007`, `1e5`, `3-4` or `mar-1`.
    /// A plain integer and an IP address look the same afterwards.
    private static func changesAsValue(_ text: String) -> Bool {
        let letters = text.filter(\.isLetter).lowercased()
        let digits = text.count(where: \.isNumber)
        if digits == 0 { return ["true", "false"].contains(text.lowercased()) }
        if digits == text.count { return digits > 11 || digits > 1 && text.first == "0" }
        let isExponent = letters == "e" && text.first?.isLetter == false
        return (letters.isEmpty || isExponent || months.contains(letters))
            && text.count(where: { $0 == "." }) < 3
            && text.allSatisfy { $0.isNumber || $0.isLetter || ".,:/-+% ".contains($0) }
    }

    private static let months = [
        "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "sept", "oct", "nov", "dec",
    ]
}
