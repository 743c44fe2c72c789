import Synchronization

/// Prints results as they come: `log -f`, `watch`.
///
/// A table has its titles once. Its columns fit the items that come first, and never get narrower.
/// The last column is wrapped on a terminal. `json` and `jsonl` print one object per line, `yaml`
/// one document each.
package final class ResultStream: Sendable {
    private let output: Output
    private let columns: [ResultLayout.Column]
    private let name: ResultPath?
    private let state: Mutex<State>

    private struct State {
        var widths: [Int]
        var isHeadPrinted = false
    }

    /// - Parameters:
    /// - columns: relative to an item.
    /// - name: for `-o name`.
    package init(_ output: Output, _ columns: [ResultLayout.Column], name: ResultPath? = nil) {
        self.output = output
        self.name = name
        let all = columns.filter { output.form == .wide || !$0.isWideOnly }
        let fit = TableFit(
            all.enumerated().map { index, column in
                // The last column contains sentences.
                let least = index == all.count - 1 ? Self.sentenceMin : 0
                let width = max(column.width, TerminalCells.width(of: column.title), least)
                return TableFit.Column(
                    width: width, least: width, isEmpty: false, minor: column.minor)
            }, limit: output.text().width)
        let shown = fit.columns.map { all[$0] }
        self.columns = shown
        state = Mutex(State(widths: shown.map { max($0.width, TerminalCells.width(of: $0.title)) }))
    }

    private static let sentenceMin = 30

    /// Prints items that are there at the same time.
    ///
    /// - Throws: `OutputProblem` if the reader is gone.
    package func send(_ items: [ResultValue]) throws {
        if let take = output.context.takeResult { return items.forEach(take) }
        if output.form == .table || output.form == .wide { return try sendRows(items) }
        if let csv = output.csv {
            let isFirst = state.withLock { state in
                defer { state.isHeadPrinted = true }
                return !state.isHeadPrinted
            }
            return try output.context.writeOutput((isFirst ? csv.header : "") + csv.lines(items))
        }
        for item in items {
            let text =
                switch output.form {
                case .yaml: "---\n" + YAMLRendering.page(item)
                case .name: output.text().name(item[name ?? ""]) + "\n"
                default: JSONRendering.line(item) + "\n"
                }
            try output.context.writeOutput(text)
        }
    }

    private func sendRows(_ items: [ResultValue]) throws {
        let rows = items.map { item in columns.map { output.text().cell($0.value(in: item)) } }
        let (widths, isFirst) = state.withLock { state in
            for cells in rows {
                for (index, cell) in cells.enumerated() {
                    state.widths[index] = max(state.widths[index], TerminalCells.width(of: cell))
                }
            }
            defer { state.isHeadPrinted = state.isHeadPrinted || !rows.isEmpty }
            return (state.widths, !state.isHeadPrinted)
        }
        var head = isFirst ? line(columns.map(\.title), widths) { _ in .strong } : ""
        for cells in rows {
            let row = line(cells, widths) { columns[$0].tones[cells[$0]] ?? .plain }
            try output.context.writeOutput(head + row)
            head = ""
        }
    }

    private func line(_ cells: [String], _ widths: [Int], _ tone: (Int) -> Tone) -> String {
        let indent = widths.dropLast().reduce(0) { $0 + $1 + 2 }
        return cells.indices.map { index in
            if index == cells.indices.last {
                return output.text().wrapped(cells[index], tone(index), after: indent)
            }
            let padding = max(0, widths[index] - TerminalCells.width(of: cells[index]))
            return output.text().paint(cells[index], tone(index))
                + String(repeating: " ", count: padding)
        }.joined(separator: "  ") + "\n"
    }
}
