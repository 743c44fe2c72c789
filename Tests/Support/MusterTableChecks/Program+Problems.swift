package import MusterCommandLine
import MusterRuntime

import enum MusterModel.ShellWords

extension Program {
    /// The errors in the table of commands that would cause differences between the parser and the
    /// help, the completion or the examples.
    package func problems() -> [String] {
        var problems: [String] = []
        var paths: Set<[String]> = []
        for (path, command) in leaves {
            let full = path.joined(separator: " ")
            if !paths.insert(path).inserted {
                problems.append("\(full): the command exists twice")
            }
            problems += optionProblems(of: command).map { "\(full): " + $0 }
            problems += argumentProblems(of: command).map { "\(full): " + $0 }
            problems += resultProblems(of: command).map { "\(full): " + $0 }
            problems += command.examples.flatMap { exampleProblems($0, of: path) }
            if command.summary.isEmpty || command.summary.hasSuffix(".") {
                problems.append("\(full): the summary must be a line without a full stop")
            }
        }
        return problems + examples.flatMap { exampleProblems($0, of: nil) } + settingProblems()
    }

    private func optionProblems(of command: Command) -> [String] {
        var problems: [String] = []
        var spellings: Set<String> = []
        for option in command.options + options {
            for spelling in option.spellings where !spellings.insert(spelling).inserted {
                problems.append("\(spelling) exists twice")
            }
            if let value = option.defaultValue, let problem = option.kind.problem(with: value) {
                problems.append("the default of --\(option.name) " + problem.text)
            }
            problems += listingProblems(option.kind)
        }
        return problems
    }

    private func argumentProblems(of command: Command) -> [String] {
        var problems = command.arguments.flatMap { listingProblems($0.kind) }
        var mayEnd = false
        for (index, argument) in command.arguments.enumerated() {
            if argument.repeats, index < command.arguments.count - 1 {
                problems.append("\(argument.name) repeats but is not the last")
            }
            if argument.isRequired, mayEnd {
                problems.append("\(argument.name) follows an optional one")
            }
            mayEnd = mayEnd || !argument.isRequired
        }
        return problems
    }

    private func listingProblems(_ kind: ValueKind) -> [String] {
        guard case .listed(let words) = kind else { return [] }
        return command(at: words)?.layout?.name == nil
            ? ["\"\(words.joined(separator: " "))\" lists no names"] : []
    }

    private func resultProblems(of command: Command) -> [String] {
        guard let result = command.result else { return [] }
        return result.layout?.problems(in: result.shape) ?? []
    }

    private func exampleProblems(_ example: Command.Example, of path: [String]?) -> [String] {
        let words = ShellWords.split(example.line)
        do {
            let line = try LineParser.parse(words, by: self)
            if let path, line.path != path {
                return ["the example \"\(example.line)\" is one of another command"]
            }
            return []
        } catch {
            return ["the example \"\(example.line)\": \(error.message.text)"]
        }
    }

    private func settingProblems() -> [String] {
        var problems: [String] = []
        let all = options + leaves.flatMap(\.command.options)
        for setting in settings {
            let same = all.filter { $0.isSetting && $0.name == setting.name }
            if same.contains(where: { $0.kind != setting.kind || $0.repeats != setting.repeats }) {
                problems.append("the setting \(setting.name) has two meanings")
            }
        }
        return problems
    }
}

extension ResultLayout {
    /// The paths that do not exist in the shape.
    fileprivate func problems(in shape: ResultShape) -> [String] {
        func missing(_ path: ResultPath, in shape: ResultShape?) -> [String] {
            shape?[path] == nil ? ["\(path) does not exist"] : []
        }
        func element(_ path: ResultPath) -> ResultShape? {
            if case .array(let element)? = shape[path] { element } else { nil }
        }
        var problems: [String] = []
        for section in sections {
            switch section {
            case .facts(let columns, _): problems += columns.flatMap { missing($0.path, in: shape) }
            case .table(_, let rows, let columns, _):
                guard let row = element(rows) else {
                    problems.append("\(rows) is not an array")
                    continue
                }
                problems += columns.flatMap { missing($0.path, in: row) }
            case .blocks(let rows, let label, let lines):
                problems += ([label] + lines.map(\.path)).flatMap { missing($0, in: element(rows)) }
            case .lines(let path): problems += missing(path, in: shape)
            }
        }
        if let name { problems += missing(name, in: rows.map { element($0) } ?? shape) }
        return problems
    }
}
