package import MusterRuntime

/// Prints results to standard output and messages to standard error.
package struct Output: Sendable {
    /// The output format.
    package enum Form: String, CaseIterable, Sendable {
        case table
        case wide
        case json
        case jsonl
        case yaml
        case name
        case csv
    }

    package let form: Form
    /// Whether tables on standard output have colour.
    package let hasColor: Bool
    /// The format of times; nil: the default of the result.
    let timeFormat: TextRendering.TimeFormat?
    let context: ProcessContext
    /// Nil unless the form is `csv` and the command has a result.
    var csv: CSVRendering?

    /// Prints a result.
    ///
    /// - Throws: `OutputProblem` if the reader is gone.
    package func show(_ value: ResultValue, _ layout: ResultLayout) throws {
        if let take = context.takeResult { return take(value) }
        try context.writeOutput(render(value, layout))
    }

    /// The output of `show`.
    package func render(_ value: ResultValue, _ layout: ResultLayout) -> String {
        let rows = layout.rows.map { value[$0]?.elements ?? [] }
        let text = text(layout.isOfPast ? .iso : .relative)
        switch form {
        case .table, .wide: return text.page(value, layout)
        case .json: return JSONRendering.page(value)
        case .yaml: return YAMLRendering.page(value)
        case .jsonl: return (rows ?? [value]).map { JSONRendering.line($0) + "\n" }.joined()
        case .csv: return csv.map { $0.header + $0.lines(rows ?? [value]) } ?? ""
        case .name:
            let name = layout.name ?? ""
            return (rows ?? [value]).map { text.name($0[name]) + "\n" }.joined()
        }
    }

    /// Prints a text that is the result itself.
    package func print(_ text: EscapedText) throws {
        try context.writeOutput(text.text + "\n")
    }

    /// Prints a message.
    package func note(_ text: EscapedText) {
        context.note(text)
    }

    /// - Parameter usual: the default format of times.
    func text(_ usual: TextRendering.TimeFormat = .relative) -> TextRendering {
        TextRendering(
            isWide: form == .wide, hasColor: hasColor, timeFormat: timeFormat ?? usual,
            now: context.now(), width: form == .table ? context.tableWidth : nil)
    }

    /// Whether to use colours: `always`, `never`, or `auto` for a capable terminal without
    /// NO_COLOR, and always with CLICOLOR_FORCE.
    static func decideColor(
        _ choice: String?, environment: [String: String], isTerminal: Bool
    ) -> Bool {
        switch choice {
        case "always": return true
        case "never": return false
        default:
            if environment["NO_COLOR"]?.isEmpty == false { return false }
            if let force = environment["CLICOLOR_FORCE"], !force.isEmpty, force != "0" {
                return true
            }
            return isTerminal && environment["TERM"] != "dumb"
        }
    }
}
