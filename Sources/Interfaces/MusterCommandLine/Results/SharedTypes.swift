/// The named types that occur more than once in several results.
struct SharedTypes {
    /// In alphabetical order, without their names.
    private(set) var all: [(name: String, shape: ResultShape)] = []
    var names: Set<String> { Set(all.map(\.name)) }

    private var found: [String: (shape: ResultShape, uses: Int)] = [:]

    init(of results: [ResultShape]) {
        for result in results { count(result) }
        all = found.filter { $0.value.uses > 1 }.map { ($0.key, $0.value.shape) }
            .sorted { $0.name < $1.name }
    }

    /// Counts the types in a shape. Those in a known type were counted with it.
    private mutating func count(_ shape: ResultShape) {
        switch shape {
        case .named(let name, let content):
            // A few words are shorter than a name that has to be looked up.
            if case .word(let words) = content, words.count < 6 { return }
            found[name, default: (content, 0)].uses += 1
            if found[name]?.uses == 1 { count(content) }
        case .object(let fields): for field in fields { count(field.shape) }
        case .array(let element): count(element)
        case .text, .word, .id, .number, .flag, .time, .duration, .any: break
        }
    }
}
