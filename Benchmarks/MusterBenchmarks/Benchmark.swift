/// One measurement, with the names of the figures that it gives.
struct Benchmark {
    /// `#` stands for a number that depends on `--divide`.
    let names: [String]
    /// Another word that selects it.
    let alias: String?
    let measure: () async throws -> [Figure]

    init(_ names: String..., alias: String? = nil, measure: @escaping () async throws -> [Figure]) {
        self.init(names, alias: alias, measure: measure)
    }

    init(_ names: [String], alias: String? = nil, measure: @escaping () async throws -> [Figure]) {
        self.names = names
        self.alias = alias
        self.measure = measure
    }

    /// Whether the text is a part of a figure's name. All numbers are taken as equal.
    func isSelected(by text: String) -> Bool {
        text == alias || names.contains { Self.form($0).contains(Self.form(text)) }
    }

    /// Measures the figures, and checks that they have the names by which they are selected.
    func run() async throws -> [Figure] {
        let figures = try await measure()
        guard figures.map({ Self.form($0.name) }) == names.map(Self.form) else {
            throw BenchmarkFailure("\(names) were measured as \(figures.map(\.name))")
        }
        return figures
    }

    private static func form(_ name: String) -> String { name.replacing(/[0-9]+/, with: "#") }
}
