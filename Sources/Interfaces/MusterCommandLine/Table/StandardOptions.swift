import MusterRuntime

/// The options of every program.
package enum StandardOptions {
    package static let output = CommandOption(
        "output", "o", "w", value: "FORM",
        .word(["table", "wide", "json", "jsonl", "yaml", "csv", "name", "help"]),
        "the output format; help: print the structure of the JSON output", default: "table",
        isSetting: true)
    package static let configuration = CommandOption(
        "config", value: "FILE", .file,
        "a configuration file, which takes precedence over the default ones")
    package static let color = CommandOption(
        "color", value: "WHEN", .word(["auto", "always", "never"]),
        "the use of colours; auto: only on a terminal", default: "auto", isSetting: true)
    package static let timeFormat = CommandOption(
        "time-format", value: "FORM", .word(["relative", "iso", "raw"]),
        "the format of times in tables; raw: milliseconds since 1970", default: "relative",
        isSetting: true)
    package static let logLevel = CommandOption(
        "log-level", value: "LEVEL", .word(LogLevel.allCases.map(\.rawValue)),
        "the lowest level of log messages on standard error", default: "notice",
        isSetting: true)
    package static let logFormat = CommandOption(
        "log-format", value: "FORM", .word(Logger.Format.allCases.map(\.rawValue)),
        "the format of log messages", default: "text", isSetting: true)
    package static let help = CommandOption(flag: "help", "h", summary: "show the help")
    package static let version = CommandOption(flag: "version", "V", summary: "print the version")

    static let all = [
        output, color, timeFormat, configuration, logLevel, logFormat, help, version,
    ]
}
