/// Metrics in the text format of Prometheus.
package struct MetricsPage: Sendable {
    /// The type of a metric.
    package enum Kind: String, Sendable {
        case counter
        case gauge
        case histogram
    }

    /// One value, with its labels in order.
    package struct Sample: Sendable {
        let labels: KeyValuePairs<String, String>
        let value: Double
        let suffix: String

        /// - Parameter suffix: is added to the name of the metric. The parts of a histogram have
        ///   one.
        package init(
            _ labels: KeyValuePairs<String, String>, _ value: Double, suffix: String = ""
        ) {
            self.labels = labels
            self.value = value
            self.suffix = suffix
        }
    }

    package private(set) var text = ""

    package init() {}

    /// Adds a metric with all its samples.
    package mutating func add(_ name: String, _ kind: Kind, _ help: String, _ samples: [Sample]) {
        guard !samples.isEmpty else { return }
        text += "# HELP \(name) \(help)\n# TYPE \(name) \(kind.rawValue)\n"
        for sample in samples {
            text += name + sample.suffix
            if !sample.labels.isEmpty {
                let labels = sample.labels.map { $0 + "=\"" + Self.escape($1) + "\"" }
                text += "{" + labels.joined(separator: ",") + "}"
            }
            text += " " + Self.number(sample.value) + "\n"
        }
    }

    /// Adds a metric that consists of one number.
    package mutating func add(_ name: String, _ kind: Kind, _ help: String, _ value: Double) {
        add(name, kind, help, [Sample([:], value)])
    }

    private static func number(_ value: Double) -> String {
        value.magnitude < 1e15 && value == value.rounded() ? String(Int64(value)) : "\(value)"
    }

    private static func escape(_ text: String) -> String {
        var escaped = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": escaped += "\\\\"
            case "\"": escaped += "\\\""
            case "\n": escaped += "\\n"
            default: escaped.unicodeScalars.append(scalar)
            }
        }
        return escaped
    }
}
