internal import CWidth
internal import Glibc

/// The width of texts in a terminal.
package enum TerminalCells {
    /// Muster prints UTF-8, whatever the user's locale is. The C library never changes this object.
    private nonisolated(unsafe) static let locale = newlocale(1 << LC_CTYPE, "C.UTF-8", nil)

    /// Control characters have no width.
    package static func width(of text: String) -> Int {
        text.unicodeScalars.reduce(0) { $0 + width(of: $1) }
    }

    private static func width(of scalar: Unicode.Scalar) -> Int {
        if scalar.isASCII { return scalar.value < 0x20 ? 0 : 1 }
        let usual = uselocale(locale)
        defer { uselocale(usual) }
        // An unknown character has -1, and a terminal shows a placeholder.
        return Int(abs(wcwidth(.init(scalar.value))))
    }

    /// Adds spaces up to the width.
    package static func pad(_ text: String, to width: Int) -> String {
        text + String(repeating: " ", count: max(0, width - self.width(of: text)))
    }

    /// Shortens the text to the width, with an ellipsis.
    package static func cut(_ text: String, to width: Int) -> String {
        if self.width(of: text) <= width { return text }
        var cut = ""
        var used = 1
        for character in text {
            used += self.width(of: String(character))
            if used > width { break }
            cut.append(character)
        }
        return cut + "…"
    }
}
