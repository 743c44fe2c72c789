/// Wraps trusted text.
enum Prose {
    /// A term with its description.
    typealias Item = (term: String, text: String)

    /// Splits a text at empty lines. Each paragraph is one line.
    static func paragraphs(_ text: String) -> [String] {
        text.split(separator: "\n\n").map { paragraph in
            paragraph.split(whereSeparator: \.isNewline).joined(separator: " ")
        }
    }

    /// Two columns: terms and wrapped descriptions.
    static func list(_ items: [Item], width: Int) -> String {
        let longest = min(items.map(\.term.count).max() ?? 0, 30)
        let indent = longest + 4
        let lineBreak = "\n" + String(repeating: " ", count: indent)
        return items.map { term, text in
            // The description of a long term begins on the next line.
            let head =
                term.count > longest ? term + lineBreak : TerminalCells.pad(term, to: longest + 2)
            let lines = lines(text, width: max(width, longest + 30) - indent)
            return "  " + head + lines.joined(separator: lineBreak) + "\n"
        }.joined()
    }
}
