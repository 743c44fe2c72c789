extension String {
    /// The text, shortened to this number of UTF-8 bytes with a mark at the end if it is longer.
    ///
    /// Characters are not counted, because a single one may consist of any number of bytes.
    package func cut(toBytes most: Int) -> String {
        guard utf8.count > most else { return self }
        var end = utf8.index(utf8.startIndex, offsetBy: most)
        while end > startIndex, utf8[end] & 0xC0 == 0x80 { end = utf8.index(before: end) }
        return String(unicodeScalars[..<end]) + "…"
    }

    /// Like `cut(toBytes:)`, but a command in backticks is kept or left out as a whole. A part of a command
    /// could do something else, for example to a queue with a shorter name.
    package func cutOutsideCommands(toBytes most: Int) -> String {
        guard utf8.count > most else { return self }
        let kept = cut(toBytes: most).unicodeScalars
        let endsInCommand = !kept.count { $0 == "`" }.isMultiple(of: 2)
        guard endsInCommand, let start = kept.lastIndex(of: "`") else { return String(kept) }
        return String(kept[..<start]) + "…"
    }
}
