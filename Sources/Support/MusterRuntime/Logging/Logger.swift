/// Writes log lines. A logger is a value that is passed to the code that needs it.
///
/// Message and values are escaped, so each entry is exactly one line, and a node cannot forge a
/// line with its name.
package struct Logger: Sendable {
    /// The format of a line.
    package enum Format: String, CaseIterable, Sendable {
        /// `2026-03-01T14:03:00.250Z notice  started manager=m1`
        case text
        /// One JSON object per line, for log collectors.
        case json
    }

    /// The values of a line besides its message, in order.
    package typealias Values = KeyValuePairs<String, LogValue>

    /// Lines below this level are not written.
    package let level: LogLevel

    private let format: Format
    private let sink: LogSink
    private let now: @Sendable () -> Int64

    /// - Parameters:
    ///   - sink: the destination of the lines.
    ///   - now: the wall clock, in milliseconds since 1970.
    package init(
        level: LogLevel = .info, format: Format = .text, sink: LogSink = .standardError,
        now: @escaping @Sendable () -> Int64 = SystemClock.wallMilliseconds
    ) {
        self.level = level
        self.format = format
        self.sink = sink
        self.now = now
    }

    /// A logger that writes nothing.
    package static let silent = Logger(level: .error, sink: LogSink { _ in })

    /// Logs details that help to find a fault.
    package func debug(_ message: @autoclosure () -> String, _ values: Values = [:]) {
        log(.debug, message(), values)
    }

    /// Logs an event of normal operation.
    package func info(_ message: @autoclosure () -> String, _ values: Values = [:]) {
        log(.info, message(), values)
    }

    /// Logs an event that an operator may want to know.
    package func notice(_ message: @autoclosure () -> String, _ values: Values = [:]) {
        log(.notice, message(), values)
    }

    /// Logs a problem that an operator should examine.
    package func warning(_ message: @autoclosure () -> String, _ values: Values = [:]) {
        log(.warning, message(), values)
    }

    /// Logs a failure that prevents the program from doing its work.
    package func error(_ message: @autoclosure () -> String, _ values: Values = [:]) {
        log(.error, message(), values)
    }

    /// Writes a line with any level. The message is not evaluated if the level is too low.
    package func log(
        _ level: LogLevel, _ message: @autoclosure () -> String, _ values: Values = [:]
    ) {
        guard level >= self.level else { return }
        let time = RFC3339.text(milliseconds: now())
        switch format {
        case .text: sink.write(Self.textLine(time, level, message(), values))
        case .json: sink.write(Self.jsonLine(time, level, message(), values))
        }
    }

    private static func textLine(
        _ time: String, _ level: LogLevel, _ message: String, _ values: Values
    ) -> String {
        let padding = String(repeating: " ", count: 8 - level.rawValue.count)
        var line = time + " " + level.rawValue + padding + EscapedText.escape(message)
        for (key, value) in values {
            line += " " + EscapedText.escape(key) + "="
            switch value {
            case .text(let text): line += quotedIfNeeded(text)
            case .number(let number): line += String(number)
            }
        }
        return line
    }

    private static func quotedIfNeeded(_ text: String) -> String {
        let escaped = EscapedText.escape(text)
        // Compares bytes, because a quote with a combining mark is a different `Character`, but
        // readers still see a quote.
        let isPlain = !text.isEmpty && !text.utf8.contains { " \"=\\".utf8.contains($0) }
        if isPlain { return escaped }
        var quoted = "\""
        for scalar in escaped.unicodeScalars {
            if scalar == "\"" { quoted += "\\" }
            quoted.unicodeScalars.append(scalar)
        }
        return quoted + "\""
    }

    private static func jsonLine(
        _ time: String, _ level: LogLevel, _ message: String, _ values: Values
    ) -> String {
        var line = "{\"time\":\"" + time + "\",\"level\":\"" + level.rawValue + "\",\"message\":"
        JSONString.append(message, to: &line)
        var taken: Set<String> = ["time", "level", "message"]
        for (key, value) in values {
            var key = key
            while !taken.insert(key).inserted { key += "_" }
            line += ","
            JSONString.append(key, to: &line)
            line += ":"
            switch value {
            case .text(let text): JSONString.append(text, to: &line)
            case .number(let number) where number.magnitude <= 1 << 53: line += String(number)
            case .number(let number): line += "\"" + String(number) + "\""
            }
        }
        return line + "}"
    }
}
