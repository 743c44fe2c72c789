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
    /// A folder with a librdkafka, and a `client.properties` for TLS and SCRAM at that broker.
    package var login: String?
    /// Whether to include benchmarks that take very long.
    package var isLong = false
    /// The number of clusters in the log with a blocked removal, before the division.
    package var clusterCount = 100
    /// The number of nodes that have come and gone, before the division.
    package var removedCount = 10_000

    /// How often programs take turns when they are compared.
    var rounds: Int { divisor < 100 ? 5 : 1 }

    package init() {}

    /// Reads the options of `scripts/bench`, with `--brokers HOST:PORT` in place of `--kafka`.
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
            case ("--login", let folder?): login = folder
            case ("--divide", let text?): divisor = try Self.number(text, of: argument)
            case ("--clusters", let text?): clusterCount = try Self.number(text, of: argument)
            case ("--removed", let text?): removedCount = try Self.number(text, of: argument)
            default:
                throw BenchmarkFailure(
                    "unknown argument \(argument) \(value ?? ""); usage: "
                        + "scripts/bench [--kafka] [-o json|table] [--only NAME] [--divide N] [--long] "
                        + "[--clusters N] [--removed N]"
                )
            }
        }
    }

    private static func number(_ text: String, of option: String) throws -> Int {
        guard let number = Int(text), number > 0 else {
            throw BenchmarkFailure("\(option) needs a number above 0, not \(text)")
        }
        return number
    }
}
