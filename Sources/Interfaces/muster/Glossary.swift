import CGlossary
import MusterCommandLine
import MusterFindings
import MusterViews

/// The terms for `muster help WORD`. They are the rows of the tables in `docs/GLOSSARY.md` and
/// `docs/raft/GLOSSARY.md`, and the codes of findings.
enum Glossary {
    static func terms() -> [Program.Term] {
        rows()
            + FindingCode.allCases.map {
                Program.Term(words: [$0.rawValue], meaning: $0.helpText, list: "findings")
            }
    }

    private static func rows() -> [Program.Term] {
        String(cString: glossary_page()).split(separator: "\n").compactMap { line in
            guard line.hasPrefix("| "), !line.hasPrefix("| term |") else { return nil }
            let cells = line.dropFirst(2).dropLast(2).split(separator: " | ", maxSplits: 1)
            return Program.Term(
                words: cells[0].split(separator: ", ").map(String.init),
                meaning: withoutMarkup(cells[1]))
        }
    }

    /// The text without emphasis and without the targets of its links.
    private static func withoutMarkup(_ text: Substring) -> String {
        var (plain, rest) = ("", text)
        while let middle = rest.firstRange(of: "]("),
            let start = rest[..<middle.lowerBound].lastIndex(of: "["),
            let end = rest[middle.upperBound...].firstIndex(of: ")")
        {
            plain += rest[..<start] + rest[start..<middle.lowerBound].dropFirst()
            rest = rest[end...].dropFirst()
        }
        return (plain + rest).filter { $0 != "*" }
    }
}
