/// One of the two pages among which the reference is divided.
enum Book: String, CaseIterable {
    case main, appendix
}

/// What a page of the reference says about one command.
struct ReferenceEntry {
    let path: [String]
    let command: Command
    private(set) var paragraphs: [String]
    private(set) var options: [CommandOption]
    private(set) var examples: [Command.Example]
    /// Whether it only adds to the command's entry in the main book.
    private(set) var isAddition = false

    init(_ command: Command, at path: [String]) {
        self.path = path
        self.command = command
        paragraphs = Prose.paragraphs(command.discussion)
        options = command.options
        examples = command.examples
    }

    /// Nil if the book has nothing about this command.
    func part(in book: Book, dividedBy appendix: Appendix?) -> ReferenceEntry? {
        guard let appendix else { return book == .main ? self : nil }
        let isAppendix = book == .appendix
        if appendix.contains(command: path) { return isAppendix ? self : nil }
        var part = self
        part.paragraphs = paragraphs.filter { appendix.contains(text: $0) == isAppendix }
        part.options = options.filter { appendix.contains(option: $0.name, of: path) == isAppendix }
        part.examples = examples.filter { appendix.contains($0, of: path) == isAppendix }
        part.isAddition = isAppendix
        let isEmpty = part.paragraphs.isEmpty && part.options.isEmpty && part.examples.isEmpty
        return isAppendix && isEmpty ? nil : part
    }
}
