import MusterCommandLine

/// The terms of `docs/GLOSSARY.md`, for `muster help WORD`.
enum Glossary {
    static let terms = rows.split(separator: "\n").map { row in
        let cells = row.split(separator: " | ", maxSplits: 1)
        return Program.Term(
            words: cells[0].split(separator: ", ").map(String.init), meaning: String(cells[1]))
    }
}
