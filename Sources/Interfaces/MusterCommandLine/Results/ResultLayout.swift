/// The layout of a result for people. Each cell is a path into the value.
package struct ResultLayout: Hashable, Sendable {
    /// A column of a table.
    package struct Column: Hashable, Sendable {
        package var title: String
        /// Relative to the row.
        package var path: ResultPath
        /// Whether only `-o wide` shows it.
        package var isWideOnly: Bool
        /// Whether a table leaves it out if no row has a value.
        package var needsValue = false
        /// The column is not about rows that have this member. A table with only such rows leaves it out.
        package var excludedBy: ResultPath?
        /// The colours of words, as people see them.
        package let tones: [String: Tone]
        /// What people see instead of some words. Programs get the words.
        package let labels: [String: String]
        /// The codes that people see after their sentences; nil if the column has none.
        let codes: SentenceCodes?
        /// The minimum width, for streams.
        package let width: Int
        /// Columns with a higher number are removed first if the table is too wide.
        package let minor: Int

        package init(
            _ title: String, _ path: ResultPath, wide isWideOnly: Bool = false,
            tones: [String: Tone] = [:], labels: [String: String] = [:],
            codes: SentenceCodes? = nil, width: Int = 0,
            minor: Int = 0
        ) {
            self.width = width
            self.minor = minor
            self.title = title
            self.path = path
            self.isWideOnly = isWideOnly
            self.tones = tones
            self.labels = labels
            self.codes = codes
        }

        /// Whether people see it in this row.
        package func applies(to row: ResultValue) -> Bool {
            excludedBy.flatMap { row[$0] } == nil
        }

        /// The column's value for people.
        func value(in row: ResultValue) -> ResultValue? {
            guard applies(to: row) else { return nil }
            return row[path].map { codes?.movedToEnd(in: $0) ?? $0 }
        }
    }

    /// A kind of line in a paragraph.
    package struct BlockLine: Hashable, Sendable {
        package let title: String
        package let path: ResultPath
        /// What is shown of the value, or of each of its elements.
        package let inner: ResultPath

        package init(_ title: String, _ path: ResultPath, inner: ResultPath) {
            self.title = title
            self.path = path
            self.inner = inner
        }
    }

    /// A part of the page.
    package enum Section: Hashable, Sendable {
        /// One line for each value: title, then value. Missing values have no line.
        case facts([Column], heading: String? = nil)
        /// A table with a row for each element of the array at the path.
        case table(title: String?, rows: ResultPath, columns: [Column], empty: String)
        /// A paragraph for each element of the array at the path, with one line for each value. The first
        /// line has the word at `label` as its title. An array has a line for each of its elements.
        case blocks(rows: ResultPath, label: ResultPath, lines: [BlockLine])
        /// The text at the path, or each text of an array, on its own line.
        case lines(ResultPath)
    }

    package let sections: [Section]
    /// The array whose elements `-o jsonl` prints; nil: it prints the result on one line.
    package let rows: ResultPath?
    /// What `-o name` prints of each row, or of the result.
    package let name: ResultPath?
    /// Whether tables show points in time instead of ages.
    package let isOfPast: Bool

    package init(
        _ sections: [Section], rows: ResultPath? = nil, name: ResultPath? = nil,
        isOfPast: Bool = false
    ) {
        self.sections = sections
        self.isOfPast = isOfPast
        self.rows = rows
        self.name = name
    }

    /// A single table over the array at the path.
    package static func table(
        _ rows: ResultPath, name: ResultPath?, empty: String, _ columns: [Column]
    ) -> ResultLayout {
        ResultLayout(
            [.table(title: nil, rows: rows, columns: columns, empty: empty)], rows: rows,
            name: name)
    }
}

/// The meaning of a colour, with its code for terminals. The text must have the same information.
package enum Tone: String, Sendable {
    case plain = ""
    case good = "32"
    case warning = "33"
    case bad = "31"
    case dim = "2"
    case strong = "1"

    func paint(_ text: String) -> String {
        self == .plain ? text : "\u{1B}[" + rawValue + "m" + text + "\u{1B}[0m"
    }
}
