extension YAMLError {
    /// Adds the cause to a message of libyaml.
    ///
    /// - Parameters:
    /// - offset: the byte with an invalid encoding; nil if there is none.
    /// - place: the position of the syntax error, from 0.
    init(
        saying problem: String, in bytes: [UInt8], undecoded offset: Int?,
        at place: (line: Int, column: Int)
    ) {
        if let offset {
            let isEncoding = problem.contains("UTF-")
            self.init(
                line: 1 + bytes.prefix(offset).count { $0 == UInt8(ascii: "\n") },
                problem: isEncoding ? "the text is not UTF-8; save the file as UTF-8" : problem)
            return
        }
        let lines = String(decoding: bytes, as: UTF8.self).unicodeScalars
            .split(separator: "\n", omittingEmptySubsequences: false)
        self.init(
            line: place.line + 1,
            problem: problem + Self.cause(problem, lines.prefix(place.line + 1), place.column))
    }

    /// - Parameter lines: up to the error.
    private static func cause(
        _ problem: String, _ lines: ArraySlice<Substring.UnicodeScalarView>, _ column: Int
    ) -> String {
        // YAML does not treat it as a space, so the error may be on the next line.
        if lines.suffix(2).contains(where: { $0.contains("\u{A0}") }) {
            return "; there is a no-break space: replace it by a normal space"
        }
        guard problem.contains("cannot start any token"),
            let found = lines.last?.dropFirst(column).first
        else { return "" }
        return found == "\t" ? ": a tab; use spaces" : ": \"\(found)\""
    }
}
