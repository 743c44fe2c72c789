package import MusterRuntime

/// Points in time as text.
package enum TimeText {
    /// Milliseconds since 1970; nil for an invalid text.
    ///
    /// Accepts RFC 3339 times, also without seconds or zone; dates, for their first moment; times
    /// of day, for the last one before `now`; `now`; and durations before `now`, also with the word
    /// `ago`. Without a zone, times are in UTC.
    package static func milliseconds(_ text: String, now: Int64) -> Int64? {
        if text == "now" { return now }
        if let length = age(text) { return now - length }
        if let time = RFC3339.milliseconds(text) { return time }
        let parts = Parts(text)
        let date = parts.date ?? String(RFC3339.text(milliseconds: now).prefix(10))
        guard let time = RFC3339.milliseconds(date + "T" + parts.clock + parts.zone) else {
            return nil
        }
        if parts.date != nil { return time }
        // In the zone of the text, it may be another day than in UTC.
        let age = (now - time) % day
        return now - (age < 0 ? age + day : age)
    }

    /// A note about the assumed zone; nil for a text with a zone.
    package static func assumption(_ text: String, now: Int64) -> EscapedText? {
        if text == "now" || age(text) != nil || Parts(text).hasZone { return nil }
        return milliseconds(text, now: now).map {
            "\"\(text)\" means \(RFC3339.text(milliseconds: $0)) (UTC)"
        }
    }

    /// Milliseconds of `10m` and of `10 m ago`, as tables show it.
    private static func age(_ text: String) -> Int64? {
        let word = " ago"
        return DurationText.milliseconds(
            text.hasSuffix(word) ? String(text.dropLast(word.count)) : text)
    }

    private static let day: Int64 = 86_400_000

    /// The parts of a time, with defaults for missing ones.
    private struct Parts {
        /// `2026-03-01`; nil: a time of day alone.
        var date: String?
        /// `14:03:00`.
        var clock = "00:00:00"
        /// `Z` or `+01:00`.
        var zone = "Z"
        var hasZone = false

        init(_ text: String) {
            var rest = Substring(text)
            if rest.count >= 10, rest.dropFirst(4).first == "-" {
                date = String(rest.prefix(10))
                rest = rest.dropFirst(10)
                guard let mark = rest.first else { return }
                // Only a time may follow a date.
                rest = mark == "T" || mark == "t" || mark == " " ? rest.dropFirst() : "?"
            }
            for name in ["UTC", "utc", "Z", "z"] where rest.hasSuffix(name) {
                rest = rest.dropLast(name.count)
                hasZone = true
            }
            if !hasZone, let sign = rest.lastIndex(where: { $0 == "+" || $0 == "-" }) {
                zone = String(rest[sign...])
                rest = rest[..<sign]
                hasZone = true
            }
            while rest.last == " " { rest.removeLast() }
            clock = rest.count == 5 ? rest + ":00" : String(rest)
        }
    }
}
