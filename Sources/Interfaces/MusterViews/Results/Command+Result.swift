package import MusterCommandLine

extension Command.Result {
    /// One object.
    ///
    /// - Parameters:
    ///   - rows: the array that `-o jsonl` prints element by element; nil: the object itself.
    ///   - name: the member that `-o name` prints, of each row or of the object.
    ///   - isOfPast: whether tables show points in time instead of ages.
    package static func page<Page: ResultObject>(
        _: Page.Type, rows: ResultPath? = nil, name: ResultPath? = nil, isOfPast: Bool = false
    ) -> Self {
        let description = Page.resultDescription
        return Self(
            description.shape,
            ResultLayout(description.sections, rows: rows, name: name, isOfPast: isOfPast))
    }

    /// A table: an object with one array, whose name is `member`.
    package static func list<Row: ResultObject>(
        _ member: String, of _: Row.Type, _ summary: String, name: ResultPath, empty: String
    ) -> Self {
        let row = Row.resultDescription
        return Self(
            .object([.init(member, .array(row.shape), summary)]),
            .table(ResultPath([member]), name: name, empty: empty, row.tableColumns))
    }
}

extension Invocation {
    /// Prints the result of a command with `Command.Result.page`.
    package func show(_ page: some ResultObject) throws {
        if let value = page.resultValue { try show(value) }
    }

    /// Prints the result of a command with `Command.Result.list`.
    package func show(list rows: some Collection<some ResultConvertible>) throws {
        try show(rows: rows) { $0.resultValue }
    }
}
