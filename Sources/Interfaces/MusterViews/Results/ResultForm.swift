package import MusterCommandLine

/// Describes a result. Its JSON, schema, tables and page are generated from the members.
package struct ResultForm<Source>: Sendable {
    /// A member of the JSON object, and its representation for people.
    package struct Member: Sendable {
        fileprivate let field: ResultShape.Field
        fileprivate let display: ResultDisplay
        fileprivate var column: ResultLayout.Column
        fileprivate let line: ResultLayout.BlockLine
        /// How the objects inside the value are displayed.
        fileprivate let inner: ResultDescription
        fileprivate let value: @Sendable (Source) -> ResultValue?
    }

    package let members: [Member]
    package let description: ResultDescription
    /// The part of the members that each row needs. A whole member is expensive to copy.
    private let getters: [(name: String, value: @Sendable (Source) -> ResultValue?)]

    package init(_ members: [Member]) {
        self.members = members
        getters = members.map { ($0.field.name, $0.value) }
        description = ResultDescription(
            shape: .named(ResultDescription.name(of: Source.self), .object(members.map(\.field))),
            columns: Self.columns(members),
            sections: Self.sections(members),
            lines: members.filter { $0.display == .shown }.map(\.line))
    }

    /// The members that the source has, in their order.
    package func value(of source: Source) -> ResultValue {
        var found: [ResultValue.Member] = []
        for getter in getters {
            guard let value = getter.value(source) else { continue }
            found.append(ResultValue.Member(name: getter.name, value: value))
        }
        return .object(found)
    }

    /// The members for a result that contains this one.
    ///
    /// - Parameter isWide: whether members that need `-o wide` are always shown.
    package func members<Outer>(
        without names: [String] = [], isWide: Bool = false,
        of source: @escaping @Sendable (Outer) -> Source
    ) -> [ResultForm<Outer>.Member] {
        members.filter { !names.contains($0.field.name) }.map { member in
            var column = member.column
            column.isWideOnly = column.isWideOnly && !isWide
            return .init(
                field: member.field,
                display: isWide && member.display == .wide ? .shown : member.display,
                column: column, line: member.line, inner: member.inner,
                value: { [value = member.value] in value(source($0)) })
        }
    }

    /// As a table, columns that only `-o wide` shows come last.
    private static func columns(_ members: [Member]) -> [ResultLayout.Column] {
        let all = members.filter { $0.display == .shown || $0.display == .wide }.map(\.column)
        return all.filter { !$0.isWideOnly } + all.filter(\.isWideOnly)
    }

    private static func sections(_ members: [Member]) -> [ResultLayout.Section] {
        var sections: [ResultLayout.Section] = []
        var facts: [ResultLayout.Column] = []
        for member in members {
            let path = ResultPath([member.field.name])
            let own: [ResultLayout.Section]
            switch member.display {
            case .hidden: continue
            case .shown, .wide:
                facts.append(member.column)
                continue
            case .blocks(let label):
                own = [.blocks(rows: path, label: label, lines: member.inner.lines)]
            case .lines: own = [.lines(path)]
            case .facts(let title): own = member.inner.sections(at: path, title)
            case .table(let title, let empty, let hidden):
                var columns = member.inner.tableColumns.filter { !hidden.contains($0.path) }
                for index in columns.indices where member.column.excludedBy != nil {
                    columns[index].excludedBy = member.column.excludedBy
                }
                own = [.table(title: title, rows: path, columns: columns, empty: empty)]
            }
            sections += (facts.isEmpty ? [] : [.facts(facts)]) + own
            facts = []
        }
        return facts.isEmpty ? sections : sections + [.facts(facts)]
    }
}

extension ResultForm.Member {
    var name: String { field.name }

    /// The same member, whose column is left out if no row has a value.
    package var unlessAllLackIt: Self {
        var member = self
        member.column.needsValue = true
        return member
    }

    /// The same member, which people do not see in a row or on a page that has the other one.
    package func unless(_ other: ResultPath) -> Self {
        var member = self
        member.column.excludedBy = other
        return member
    }

    /// - Parameters:
    ///   - title: in tables and pages; by default the words of the name.
    ///   - path: of an object, the member that tables show.
    ///   - minor: see `ResultLayout.Column`.
    package init<Value: ResultConvertible>(
        _ name: String, _ summary: String, _ display: ResultDisplay = .shown,
        title: String? = nil, path: ResultPath = "", tones: [String: Tone] = [:],
        labels: [String: String] = [:], codes: SentenceCodes? = nil, width: Int = 0, minor: Int = 0,
        value: @escaping @Sendable (Source) -> Value
    ) {
        let inner = Value.resultDescription
        let words = name.map { $0.isUppercase ? " " + $0.lowercased() : String($0) }.joined()
        self.init(
            field: .init(name, inner.shape, summary, isOptional: inner.isOptional),
            display: display,
            column: .init(
                title ?? words, ResultPath([name]) + path, wide: display == .wide, tones: tones,
                labels: labels, codes: codes, width: width, minor: minor),
            line: .init(title ?? words, ResultPath([name]), inner: path),
            inner: inner, value: { value($0).resultValue })
    }
}

/// The representation of a member for people. JSON and YAML always contain the member.
package enum ResultDisplay: Hashable, Sendable {
    /// A column of a table, or a line of a page.
    case shown
    /// The same, only with `-o wide`.
    case wide
    case hidden
    /// A text, or each text of an array, on a line of its own.
    case lines
    /// The members of an object, as lines under this heading.
    case facts(String)
    /// The objects of an array.
    case table(String?, empty: String = "", without: [ResultPath] = [])
    /// The objects of an array as paragraphs. Each begins with the word in this member.
    case blocks(labelledBy: ResultPath)
}

/// The schema and the layout of a type of results.
package struct ResultDescription: Sendable {
    package var shape: ResultShape
    /// Whether an object may lack a member with such a value.
    package var isOptional = false
    /// As a row of a table. The titles are in lower case.
    package var columns: [ResultLayout.Column] = []
    /// As a page.
    package var sections: [ResultLayout.Section] = []
    /// As a paragraph.
    package var lines: [ResultLayout.BlockLine] = []

    package init(
        shape: ResultShape, isOptional: Bool = false, columns: [ResultLayout.Column] = [],
        sections: [ResultLayout.Section] = [], lines: [ResultLayout.BlockLine] = []
    ) {
        self.shape = shape
        self.isOptional = isOptional
        self.columns = columns
        self.sections = sections
        self.lines = lines
    }

    /// The name of a type in the reference: `NodeView` is a Node, `Refusal.Code` a RefusalCode.
    package static func name(of type: Any.Type) -> String {
        var parts = Array(String(reflecting: type).split(separator: ".").dropFirst())
        // Published documents call a change a change.
        if parts.first == "Change" || parts.first == "ChangeView" { parts[0] = "Saga" }
        let name = parts.filter { !$0.hasPrefix("(") }.joined()
        return name.hasSuffix("View") ? String(name.dropLast(4)) : name
    }

    package var tableColumns: [ResultLayout.Column] {
        columns.map { column in
            var column = column
            column.title = column.title.uppercased()
            return column
        }
    }

    /// The sections for an object that contains such a value at `path`.
    fileprivate func sections(at path: ResultPath, _ heading: String) -> [ResultLayout.Section] {
        sections.map { section in
            switch section {
            case .facts(let columns, _):
                .facts(
                    columns.map { column in
                        var column = column
                        column.path = path + column.path
                        column.excludedBy = column.excludedBy.map { path + $0 }
                        return column
                    }, heading: heading)
            case .table(let title, let rows, let columns, let empty):
                .table(title: title, rows: path + rows, columns: columns, empty: empty)
            case .blocks(let rows, let label, let lines):
                .blocks(rows: path + rows, label: label, lines: lines)
            case .lines(let lines): .lines(path + lines)
            }
        }
    }
}
