internal import Foundation

/// Output formats for figures.
package enum FigureReport {
    /// A Markdown table.
    package static func table(_ figures: [Figure]) -> String {
        var lines = [
            "| figure | value | baseline | ratio | wanted | met |", "|---|---|---|---|---|---|",
        ]
        for figure in figures {
            let cells: [String?] = [
                figure.name,
                "\(text(figure.value)) \(figure.unit)",
                figure.baseline.map { "\(text($0)) \(figure.unit)" },
                figure.ratio.map(text),
                figure.wanted.map { "\($0.isLeast ? "at least" : "at most") \(text($0.bound))" },
                figure.isMet.map { $0 ? "yes" : "no" },
            ]
            lines.append("| \(cells.map { $0 ?? "–" }.joined(separator: " | ")) |")
        }
        return lines.joined(separator: "\n")
    }

    /// One JSON object per line.
    package static func json(_ figures: [Figure]) -> String {
        figures.map { figure in
            let wanted = figure.wanted.map { "\"\($0.isLeast ? ">=" : "<=") \($0.bound)\"" }
            return "{\"name\":\"\(figure.name)\",\"value\":\(figure.value),"
                + "\"unit\":\"\(figure.unit)\",\"baseline\":\(orNull(figure.baseline)),"
                + "\"ratio\":\(orNull(figure.ratio)),\"wanted\":\(orNull(wanted)),"
                + "\"met\":\(orNull(figure.isMet))}"
        }
        .joined(separator: "\n")
    }

    private static func orNull(_ value: (some CustomStringConvertible)?) -> String {
        value?.description ?? "null"
    }

    private static func text(_ value: Double) -> String {
        if value >= 1000 { return String(Int(value.rounded())) }
        return String(format: value >= 10 ? "%.1f" : "%.2f", value)
    }
}
