/// Fits a table into a terminal: selects the columns and their widths.
///
/// Empty columns are removed first, then minor ones, then the rightmost ones. The first column
/// remains. Sentences get the remaining width and are wrapped.
struct TableFit {
    /// The indices of the visible columns.
    private(set) var columns: [Int]
    private(set) var widths: [Int]

    struct Column {
        /// The width of its title or its longest value.
        let width: Int
        /// The minimum width without broken words; `width` if it has no sentences.
        let least: Int
        let isEmpty: Bool
        let minor: Int

        fileprivate var isSentence: Bool { least < width }
    }

    /// The minimum width of a column with sentences.
    private static let sentenceMin = 28
    private static let gap = 2

    /// - Parameter limit: the terminal's width; nil: unlimited.
    init(_ all: [Column], limit: Int?) {
        columns = Array(all.indices)
        widths = all.map(\.width)
        guard let limit, total(widths) > limit else { return }
        columns.removeAll { $0 > 0 && all[$0].isEmpty }
        let least = all.map(\.least)
        while total(least) > limit, let next = next(all) { columns.removeAll { $0 == next } }
        var left = limit - total(least)
        guard total(widths) > limit else { return }
        widths = least
        for index in columns where all[index].isSentence {
            let more = max(0, min(left, all[index].width - all[index].least))
            widths[index] += more
            left -= more
        }
    }

    /// The next column to remove; nil if only the first is left.
    private func next(_ all: [Column]) -> Int? {
        columns.dropFirst().max {
            (all[$0].minor, all[$0].isSentence ? 0 : 1, $0)
                < (all[$1].minor, all[$1].isSentence ? 0 : 1, $1)
        }
    }

    private func total(_ widths: [Int]) -> Int {
        columns.reduce(0) { $0 + widths[$1] } + Self.gap * (columns.count - 1)
    }

    static func column(title: String, cells: [String], minor: Int) -> Column {
        let head = TerminalCells.width(of: title)
        var (width, word) = (head, head)
        for cell in cells {
            let own = TerminalCells.width(of: cell)
            width = max(width, own)
            guard own > sentenceMin else { continue }
            word = cell.split(separator: " ").reduce(word) {
                max($0, TerminalCells.width(of: String($1)))
            }
        }
        return Column(
            width: width, least: width > sentenceMin ? max(sentenceMin, word) : width,
            isEmpty: cells.allSatisfy { $0 == "-" }, minor: minor)
    }
}

extension Prose {
    /// Wraps a text between words.
    static func lines(_ text: String, width: Int) -> [String] {
        if TerminalCells.width(of: text) <= width { return [text] }
        var lines: [String] = []
        var line = ""
        var used = 0
        for word in text.split(separator: " ") {
            let own = TerminalCells.width(of: String(word))
            if used > 0, used + 1 + own > width {
                lines.append(line)
                (line, used) = ("", 0)
            }
            if used > 0 {
                line += " "
                used += 1
            }
            line += word
            used += own
        }
        return lines + [line]
    }

    /// Wraps a text and indents the following lines further.
    ///
    /// After a label and two spaces, they are aligned with the text.
    static func indented(_ text: String, width: Int) -> String {
        if TerminalCells.width(of: text) <= width { return text }
        let indent = text.prefix { $0 == " " }.count
        var head = String(text.prefix(indent))
        var rest = text.dropFirst(indent)
        if let gap = rest.firstRange(of: "  "),
            rest.distance(from: rest.startIndex, to: gap.lowerBound) < 12
        {
            let end = rest[gap.upperBound...].firstIndex { $0 != " " } ?? rest.endIndex
            head += rest[..<end]
            rest = rest[end...]
        }
        let below = head.count == indent ? indent + 2 : TerminalCells.width(of: head)
        let space = String(repeating: " ", count: below)
        let lines = lines(String(rest), width: max(20, width - below))
        return head + lines.joined(separator: "\n" + space)
    }
}
