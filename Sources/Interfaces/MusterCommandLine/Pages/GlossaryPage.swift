import MusterRuntime

/// The pages of `help WORD`, for words that name no command.
struct GlossaryPage {
    let program: Program
    let width: Int

    /// The word that asks for all terms.
    private static let all = "glossary"

    /// The meanings of a term, which may have several words; nil if the glossary does not have it.
    func page(of words: [String]) -> String? {
        let wanted = words.joined(separator: " ").lowercased()
        let terms = program.glossary.filter { term in
            term.list == wanted || term.words.contains { $0.lowercased() == wanted }
        }
        if terms.isEmpty { return nil }
        return Prose.list(
            terms.flatMap { term in
                term.meaning.split(separator: "\n").enumerated().map { index, paragraph in
                    (index == 0 ? term.words.joined(separator: ", ") : "", String(paragraph))
                }
            }, width: width)
    }

    /// The error that names the nearest term; nil if a command is nearer, or nothing is near.
    func suggestion(for words: [String]) -> CommandError? {
        let wanted = words.joined(separator: " ")
        // The parser knows better what is wrong with the name of a command.
        let isCommand =
            program.leaves.contains { $0.path.first == words.first }
            || words.first.flatMap { program.foreignCommands[$0] } != nil
        if isCommand || program.glossary.isEmpty { return nil }
        if let leaf = program.leaves.first(where: { $0.path.last == wanted }) {
            let command = ([program.name] + leaf.path).joined(separator: " ")
            return .usage("unknown word \"\(wanted)\"; did you mean \"\(command)\"?")
        }
        let commands = program.commands.map(\.name)
        let terms = program.glossary.flatMap(\.words) + [Self.all]
        guard let near = NearestWord.find(wanted, among: commands + terms) else {
            return .usage(
                "\"\(wanted)\" is neither a command nor a word of the glossary",
                advice: "see \"\(program.name) help\" and \"\(program.name) help \(Self.all)\"")
        }
        if commands.contains(near) { return nil }
        return .usage("unknown word \"\(wanted)\"; did you mean \"\(program.name) help \(near)\"?")
    }
}
