import Glibc

/// Times in the format of RFC 3339, which CloudEvents use: `2026-03-01T14:03:00.250Z`.
package enum RFC3339 {
    /// Returns the time in UTC with milliseconds. Years outside 0 to 9999 are limited to this
    /// range.
    package static func text(milliseconds: Int64) -> String {
        let limited = min(max(milliseconds, earliest), latest)
        // `earliest` is a whole second, and the difference from it is not negative.
        var seconds = time_t((limited - earliest) / 1000 + earliest / 1000)
        var time = tm()
        gmtime_r(&seconds, &time)
        return digits(time.tm_year + 1900, 4) + "-" + digits(time.tm_mon + 1, 2) + "-"
            + digits(time.tm_mday, 2) + "T" + digits(time.tm_hour, 2) + ":"
            + digits(time.tm_min, 2) + ":" + digits(time.tm_sec, 2) + "."
            + digits(Int32((limited - earliest) % 1000), 3) + "Z"
    }

    /// Returns the milliseconds since 1970 of a time such as `2026-03-01T14:03:00Z` or
    /// `…00.25+02:00`; nil if the text is not a valid time. Digits after the milliseconds are
    /// ignored. A leap second (`:60` in minute 59) is read as the second before it. As many programs
    /// write it, a space may stand for `T`, and an offset may lack its colon.
    package static func milliseconds(_ text: String) -> Int64? {
        var text = text
        return text.withUTF8 { milliseconds(UnsafeRawBufferPointer($0)) }
    }

    /// The same for bytes. They are used only during the call.
    package static func milliseconds(_ text: UnsafeRawBufferPointer) -> Int64? {
        var scan = Scan(bytes: text)
        guard let year = scan.number(4), scan.take("-"), let month = scan.number(2),
            scan.take("-"), let day = scan.number(2),
            scan.take("T") || scan.take("t") || scan.take(" "),
            let hour = scan.number(2), scan.take(":"), let minute = scan.number(2),
            scan.take(":"), let second = scan.number(2), let fraction = scan.fraction(),
            let offset = scan.offset(), scan.place == text.count,
            1...12 ~= month, 1...(days(year, month + 1) - days(year, month)) ~= day,
            hour < 24, minute < 60, second < (minute == 59 ? 61 : 60)
        else { return nil }
        let minutes = ((days(year, month) + day - 1) * 24 + hour) * 60 + minute - offset
        return (minutes * 60 + min(second, 59)) * 1000 + fraction
    }

    private static let earliest: Int64 = -62_167_219_200_000
    private static let latest: Int64 = 253_402_300_799_999

    private static func digits(_ number: Int32, _ width: Int) -> String {
        let text = String(number)
        return String(repeating: "0", count: max(0, width - text.utf8.count)) + text
    }

    /// The days from 1970 to the start of a month; month 13 is the next January.
    ///
    /// Years are counted from March, so that the leap day is the last one, and 400 years later, so
    /// that they are positive (http://howardhinnant.github.io/date_algorithms.html).
    private static func days(_ year: Int64, _ month: Int64) -> Int64 {
        let (year, month) = month > 2 ? (year + 400, month - 3) : (year + 399, month + 9)
        return 365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 - 865_565
    }

    /// A place in a text. Each function returns false or nil if something else is there.
    private struct Scan {
        let bytes: UnsafeRawBufferPointer
        var place = 0

        mutating func take(_ character: Unicode.Scalar) -> Bool {
            guard place < bytes.count, bytes[place] == UInt8(ascii: character) else { return false }
            place += 1
            return true
        }

        mutating func number(_ count: Int) -> Int64? {
            var number: Int64 = 0
            for _ in 0..<count {
                guard place < bytes.count, 0x30...0x39 ~= bytes[place] else { return nil }
                number = number * 10 + Int64(bytes[place] - 0x30)
                place += 1
            }
            return number
        }

        /// The digits after a point, as milliseconds; 0 without a point.
        mutating func fraction() -> Int64? {
            guard take(".") else { return 0 }
            guard let first = number(1) else { return nil }
            let (second, third) = (number(1), number(1))
            while number(1) != nil {}
            return first * 100 + (second ?? 0) * 10 + (third ?? 0)
        }

        /// `Z`, `+hh:mm` or `+hhmm`, as minutes.
        mutating func offset() -> Int64? {
            if take("Z") || take("z") { return 0 }
            let isEast = take("+")
            guard isEast || take("-"), let hours = number(2) else { return nil }
            _ = take(":")
            guard let minutes = number(2), hours < 24, minutes < 60 else { return nil }
            return (isEast ? 1 : -1) * (hours * 60 + minutes)
        }
    }
}
