/// The options of the benchmarks.
package struct BenchmarkSettings: Sendable {
    /// Whether to print one JSON object per figure instead of a table.
    package var isJSON = false
    /// Run only the benchmarks with a figure whose name contains this; nil: all.
    package var only: String?
    /// The amount of work is divided by this number.
    package var divisor = 1
    /// The address `host:port` of a Kafka broker to measure on; nil for the benchmarks without
    /// Kafka.
    package var brokers: String?
    /// Whether to include benchmarks that take very long.
    package var isLong = false

    package init() {}

    /// Reads `-o json|table`, `--only NAME`, `--divide N`, `--brokers HOST:PORT` and `--long`.
    package init(_ arguments: [String]) throws {
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            if argument == "--long" {
                isLong = true
                continue
            }
            let value = rest.popFirst()
            switch (argument, value) {
            case ("-o", "json"): isJSON = true
            case ("-o", "table"): isJSON = false
            case ("--only", let name?): only = name
            case ("--brokers", let servers?): brokers = servers
            case ("--divide", let text?):
                guard let number = Int(text), number > 0 else {
                    throw BenchmarkFailure("--divide needs a number above 0, not \(text)")
                }
                divisor = number
            default:
                throw BenchmarkFailure(
                    "unknown argument \(argument) \(value ?? ""); usage: "
                        + "scripts/bench [--kafka] [-o json|table] [--only NAME] [--divide N] [--long]"
                )
            }
        }
    }
}
