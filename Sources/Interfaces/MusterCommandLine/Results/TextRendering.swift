import MusterRuntime

/// Writes results as tables and lines for people.
package struct TextRendering: Sendable {
    /// The format of times.
    package enum TimeFormat: String, CaseIterable, Sendable {
        case relative
        case iso
        case raw
    }

    /// How many elements a list in a table has at most.
    private static let elementsMax = 12

    /// Whether `-o wide` was given.
    let isWide: Bool
    let hasColor: Bool
    let timeFormat: TimeFormat
    /// The reference for relative times, in milliseconds since 1970.
    let now: Int64
    /// The terminal's width; nil: unlimited.
    let width: Int?

    func page(_ value: ResultValue, _ layout: ResultLayout) -> String {
        layout.sections.map { section(value, $0) }.filter { !$0.isEmpty }
            .joined(separator: "\n")
    }

    private func section(_ value: ResultValue, _ section: ResultLayout.Section) -> String {
        switch section {
        case .facts(let columns, let heading):
            let shown = columns.filter {
                (isWide || !$0.isWideOnly) && $0.value(in: value) != nil
            }
            let width = shown.map { TerminalCells.width(of: $0.title) }.max() ?? 0
            return (shown.isEmpty ? "" : line(heading))
                + shown.map { column in
                    let text = cell(column.value(in: value), labelledBy: column)
                    return TerminalCells.pad(column.title, to: width + 2)
                        + wrapped(text, column.tones[text] ?? .plain, after: width + 2) + "\n"
                }.joined()
        case .table(let title, let rows, let columns, let empty):
            let elements = value[rows]?.elements ?? []
            if !elements.isEmpty { return line(title) + table(elements, columns) }
            let isOfOtherPages = !columns.isEmpty && !columns.contains { $0.applies(to: value) }
            return empty.isEmpty || isOfOtherPages ? "" : line(title) + empty + "\n"
        case .blocks(let rows, let label, let lines):
            return (value[rows]?.elements ?? []).map { block($0, label: cell($0[label]), lines) }
                .joined(separator: "\n")
        case .lines(let path):
            guard let found = value[path] else { return "" }
            if case .array(let lines) = found { return lines.map { line($0) + "\n" }.joined() }
            return line(found) + "\n"
        }
    }

    private func block(_ row: ResultValue, label: String, _ lines: [ResultLayout.BlockLine])
        -> String
    {
        let width = (lines.map(\.title.count).max() ?? 0) + 4
        return lines.enumerated().flatMap { index, line -> [String] in
            var values = [row[line.path]].compactMap(\.self)
            if case .array(let elements)? = values.first { values = elements }
            let title = TerminalCells.pad(index == 0 ? label : "  " + line.title, to: width)
            let tone: Tone = index == 0 ? .strong : .plain
            var texts = values.map { cell($0[line.inner]) }
            if !isWide, texts.count > Self.elementsMax {
                texts =
                    texts.prefix(Self.elementsMax - 1) + [
                        "and \(texts.count - Self.elementsMax + 1) more, which -o wide shows"
                    ]
            }
            return texts.map { paint(title, tone) + wrapped($0, tone, after: width) + "\n" }
        }.joined()
    }

    private func line(_ heading: String?) -> String {
        heading.map { paint($0, .strong) + "\n" } ?? ""
    }

    /// A value on its own line. An empty text is an empty line.
    private func line(_ value: ResultValue) -> String {
        var line = cell(value)
        if case .text(let text) = value { line = EscapedText.escape(text) }
        return width.map { Prose.indented(line, width: $0) } ?? line
    }

    /// The titles and the rows. Numbers are aligned to the right.
    func table(_ rows: [ResultValue], _ columns: [ResultLayout.Column]) -> String {
        let all = columns.filter { column in
            (isWide || !column.isWideOnly) && (rows.isEmpty || rows.contains(where: column.applies))
                && (!column.needsValue || rows.contains { $0[column.path] != nil })
        }
        let cells = rows.map { row in all.map { column in shortened(row, column) } }
        let fit = TableFit(
            all.indices.map { index in
                TableFit.column(
                    title: all[index].title, cells: cells.map { $0[index] },
                    minor: all[index].minor)
            }, limit: width)
        // The values of a column have one type.
        let isNumber = all.map { column in
            Self.isNumber(rows.first { $0[column.path] != nil }?[column.path])
        }
        var page = ""
        func addLine(_ texts: [String], _ tone: (Int) -> Tone) {
            var line = ""
            // Spaces are written when a text follows, so that no line ends with one.
            var spaces = 0
            for index in fit.columns {
                let missing = max(0, fit.widths[index] - TerminalCells.width(of: texts[index]))
                if isNumber[index] { spaces += missing }
                if !texts[index].isEmpty {
                    line += String(repeating: " ", count: exchange(&spaces, with: 0))
                    line += paint(texts[index], tone(index))
                }
                spaces += (isNumber[index] ? 0 : missing) + 2
            }
            page += line
            page += "\n"
        }
        func addRow(_ texts: [String], _ tone: (Int) -> Tone) {
            let fits = fit.columns.allSatisfy {
                TerminalCells.width(of: texts[$0]) <= fit.widths[$0]
            }
            if fits { return addLine(texts, tone) }
            let parts = texts.indices.map { Prose.lines(texts[$0], width: fit.widths[$0]) }
            for number in 0..<(fit.columns.map { parts[$0].count }.max() ?? 0) {
                addLine(parts.map { number < $0.count ? $0[number] : "" }, tone)
            }
        }
        addRow(all.map(\.title)) { _ in .strong }
        for texts in cells {
            addRow(texts) { hasColor ? all[$0].tones[texts[$0]] ?? .plain : .plain }
        }
        return page
    }

    private static func isNumber(_ value: ResultValue?) -> Bool {
        switch value {
        case .number, .id: true
        default: false
        }
    }

    /// The last text of a line, wrapped at the terminal's width.
    func wrapped(_ text: String, _ tone: Tone, after indent: Int) -> String {
        let lines = width.map { Prose.lines(text, width: max(20, $0 - indent)) } ?? [text]
        return lines.map { paint($0, tone) }
            .joined(separator: "\n" + String(repeating: " ", count: indent))
    }

    func paint(_ text: String, _ tone: Tone) -> String { hasColor ? tone.paint(text) : text }

    /// The cell of a table. Only `-o wide` shows all elements of a long list.
    private func shortened(_ row: ResultValue, _ column: ResultLayout.Column) -> String {
        let value = column.value(in: row)
        guard !isWide, case .array(let elements) = value, elements.count > Self.elementsMax else {
            return cell(value, labelledBy: column)
        }
        let shown = Self.elementsMax - 2
        return cell(.array(Array(elements.prefix(shown)))) + " and \(elements.count - shown) more"
    }

    private func cell(_ value: ResultValue?, labelledBy column: ResultLayout.Column) -> String {
        let text = cell(value)
        return column.labels[text] ?? text
    }

    /// A value on one line; `-` for none.
    func cell(_ value: ResultValue?) -> String {
        switch value {
        case nil: "-"
        case .text(let text): Self.word(text)
        case .id(let number), .number(let number): String(number)
        case .flag(let flag): flag ? "yes" : "no"
        case .time(let time): self.time(time)
        case .duration(let milliseconds): DurationText.text(milliseconds: milliseconds)
        case .array(let elements):
            elements.isEmpty ? "-" : elements.map { cell($0) }.joined(separator: " ")
        case .object(let members):
            members.isEmpty
                ? "-"
                : members.map { EscapedText.escape($0.name) + "=" + cell($0.value) }
                    .joined(separator: " ")
        }
    }

    /// A value for scripts; `-` for none.
    func name(_ value: ResultValue?) -> String {
        if case .text(let text)? = value, !text.isEmpty { return EscapedText.escape(text) }
        return cell(value)
    }

    /// Adds quotes if the text begins or ends with a space.
    private static func word(_ text: String) -> String {
        if text.isEmpty { return "-" }
        let escaped = EscapedText.escape(text)
        return text.first == " " || text.last == " " ? "\"" + escaped + "\"" : escaped
    }

    private func time(_ time: Int64) -> String {
        switch timeFormat {
        case .raw: return String(time)
        case .iso: return RFC3339.text(milliseconds: time)
        case .relative:
            let (past, overflow) = now.subtractingReportingOverflow(time)
            if overflow { return RFC3339.text(milliseconds: time) }
            if past.magnitude < 1000 { return "now" }
            return past >= 0
                ? DurationText.text(milliseconds: past) + " ago"
                : "in " + DurationText.text(milliseconds: -past)
        }
    }
}
