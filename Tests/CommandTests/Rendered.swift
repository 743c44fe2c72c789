import Foundation
import MusterCommandLine

/// Compares the JSON output of a command with its declared shape, and its table with the JSON.
///
/// Times must be printed in the form `iso`, so that a cell contains the same text as the JSON.
/// Durations are not compared, because they change between two runs.
struct Rendered {
    let command: Command

    // MARK: Shape

    /// The differences between the JSON and the shape of the command.
    func shapeProblems(_ json: Any) -> [String] {
        guard let shape = command.shape else { return ["the command has no shape"] }
        return problems(json, shape, "")
    }

    private func problems(_ json: Any, _ shape: ResultShape, _ path: String) -> [String] {
        switch shape.content {
        case .any, .named: return []
        case .text, .time: return json is String ? [] : ["\(path) is not a text: \(json)"]
        case .id:
            return (json as? String).flatMap { Int64($0) } != nil
                ? [] : ["\(path) is not an id: \(json)"]
        case .word(let words):
            return (json as? String).map { words.contains($0) } == true
                ? [] : ["\(path) is none of \(words): \(json)"]
        case .number, .duration: return json is Int64 || json is Int ? [] : ["\(path): \(json)"]
        case .flag: return json is Bool ? [] : ["\(path) is not a flag: \(json)"]
        case .array(let element):
            guard let list = json as? [Any] else { return ["\(path) is not an array"] }
            return list.enumerated().flatMap { problems($1, element, "\(path)[\($0)]") }
        case .object(let fields):
            guard let object = json as? [String: Any] else { return ["\(path) is not an object"] }
            let names = fields.map(\.name)
            return object.keys.filter { !names.contains($0) }.map {
                "\(path).\($0) is not in the shape"
            }
                + fields.flatMap { field -> [String] in
                    guard let value = object[field.name] else {
                        return field.isOptional ? [] : ["\(path).\(field.name) is missing"]
                    }
                    return problems(value, field.shape, "\(path).\(field.name)")
                }
        }
    }

    // MARK: Table

    /// The rows and values of the JSON that are missing on the page.
    func missing(_ json: [String: Any], in page: String, isWide: Bool) -> [String] {
        guard let layout = command.layout, let shape = command.shape else {
            return ["the command has no layout"]
        }
        let lines = page.split(separator: "\n").map { squeezed(String($0)) }
        var missing: [String] = []
        for section in layout.sections {
            switch section {
            case .facts(let columns, _):
                for column in columns
                where (isWide || !column.isWideOnly) && applies(column, to: json) {
                    guard let value = lookUp(json, column.path) else { continue }
                    if isDuration(shape[column.path]) || ["rate", "asOf"].contains(column.path) {
                        continue
                    }
                    let line = squeezed(column.title + "  " + cell(value, column, shape))
                    if !lines.contains(line) { missing.append(line) }
                }
            case .table(_, let rows, let columns, let empty):
                guard let list = lookUp(json, rows) as? [Any], !list.isEmpty else {
                    let isShown = !empty.isEmpty && columns.contains { applies($0, to: json) }
                    if isShown, !lines.contains(empty) { missing.append(empty) }
                    continue
                }
                guard case .array(let element)? = shape[rows] else { continue }
                let shown = columns.filter { column in
                    let hasValue = list.contains { lookUp($0, column.path) != nil }
                    return (isWide || !column.isWideOnly) && (hasValue || !column.needsValue)
                        && list.contains { applies(column, to: $0) }
                }
                for row in list { missing += self.missing(row, shown, element, lines) }
            case .blocks(let rows, _, let kinds):
                let headlines = (lookUp(json, rows) as? [Any] ?? []).compactMap {
                    lookUp($0, kinds[0].path) as? String
                }
                missing += headlines.filter { text in
                    !lines.contains { $0.hasSuffix(squeezed(escaped(text))) }
                }
            case .lines(let path):
                if path == "seen" { continue }  // contains an age
                let value = lookUp(json, path)
                for text in (value as? [String]) ?? [value as? String].compactMap({ $0 })
                where !text.isEmpty && !lines.contains(squeezed(escaped(text))) {
                    missing.append(text)
                }
            }
        }
        return missing
    }

    private func applies(_ column: ResultLayout.Column, to row: Any) -> Bool {
        column.excludedBy.flatMap { lookUp(row, $0) } == nil
    }

    private func missing(
        _ row: Any, _ columns: [ResultLayout.Column], _ shape: ResultShape, _ lines: [String]
    ) -> [String] {
        let cells = columns.map { column -> String? in
            guard applies(column, to: row) else { return "-" }
            return isDuration(shape[column.path])
                ? nil : lookUp(row, column.path).map { cell($0, column, shape) } ?? "-"
        }
        let isThere = lines.contains { line in
            var rest = Substring(" " + line + " ")
            for cell in cells {
                guard let cell else { continue }
                guard let found = rest.range(of: " " + squeezed(cell) + " ") else { return false }
                rest = rest[rest.index(before: found.upperBound)...]
            }
            return true
        }
        return isThere ? [] : ["the row \(cells.map { $0 ?? "…" })"]
    }

    /// A column may have plain words for the values of programs.
    private func cell(_ value: Any, _ column: ResultLayout.Column, _ shape: ResultShape) -> String {
        let text = cell(value, shape[column.path])
        return column.labels[text] ?? text
    }

    /// Whether the value is a duration, which changes between two runs.
    private func isDuration(_ shape: ResultShape?) -> Bool {
        if case .duration? = shape { return true }
        return false
    }

    private func lookUp(_ json: Any, _ path: ResultPath) -> Any? {
        var value: Any? = json
        for name in path.names { value = (value as? [String: Any])?[name] }
        return value
    }

    private func cell(_ value: Any, _ shape: ResultShape?) -> String {
        // Foundation also reads 0 and 1 as Bool. Only the shape shows whether the value is a flag.
        if case .flag? = shape { return value as? Bool == true ? "yes" : "no" }
        return switch value {
        case let number as Int64: "\(number)"
        case let text as String: text.isEmpty ? "-" : escaped(text)
        case let list as [Any]:
            list.isEmpty ? "-" : list.map { cell($0, nil) }.joined(separator: " ")
        default: "\(value)"
        }
    }

    private func escaped(_ text: String) -> String {
        text.replacingOccurrences(of: "\\", with: "\\\\")
            .replacingOccurrences(of: "\n", with: "\\n")
    }

    private func squeezed(_ text: String) -> String {
        text.split(separator: " ").joined(separator: " ")
    }
}
