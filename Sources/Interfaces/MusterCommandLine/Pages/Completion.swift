import Synchronization

/// Completes a command line. The completion scripts of all shells call the program for it.
struct Completion {
    /// The first argument of such a call. The words of the command line follow.
    static let command = "__complete"

    let program: Program
    let context: ProcessContext

    /// `files`, `folders` or `words` on the first line. Each word follows on a line, with a tab and
    /// its description.
    ///
    /// - Parameter words: without the program's name. The last word is being typed.
    func reply(to words: [String]) async -> String {
        var state = State(program: program)
        for word in words.dropLast() { state.take(word) }
        var current = words.last ?? ""
        // Bash separates "=" from the words around it.
        if current == "=" { current = "" }
        var prefix = ""
        if current.hasPrefix("--"), let end = current.firstIndex(of: "=") {
            state.take(String(current[..<end]))
            prefix = String(current[...end])
            current = String(current[end...].dropFirst())
        }
        let found: [(word: String, summary: String)]
        switch state.wanted(for: current) {
        case .choice(let words): found = words
        case .value(.word(let words)): found = words.map { ($0, "") }
        case .value(.listed(let command)): found = await names(command).map { ($0, "") }
        case .value(.file): return "files\n"
        case .value(.directory): return "folders\n"
        case .value: found = []
        }
        return "words\n"
            + found.filter { $0.word.hasPrefix(current) }
            .map { "\(prefix)\($0.word)\t\($0.summary)\n" }.joined()
    }

    private func names(_ command: [String]) async -> [String] {
        var context = context
        let output = Mutex("")
        context.words = command + ["-o", "name"]
        context.writeOutput = { text in output.withLock { $0 += text } }
        // An error must not appear in the command line that is being typed.
        context.writeError = { _ in }
        _ = await program.run(context)
        return output.withLock { $0 }.split(separator: "\n").map(String.init)
    }

    private enum Wanted {
        case choice([(word: String, summary: String)])
        case value(ValueKind)
    }

    /// The place in the command line after some words.
    private struct State {
        let program: Program
        var command: Command?
        /// The option whose value is next.
        var option: CommandOption?
        var argumentCount = 0
        var takesOptions = true

        private var commands: [Command] { command?.commands ?? program.commands }
        private var options: [CommandOption] { (command?.options ?? []) + program.options }

        mutating func take(_ word: String) {
            if word == "=" { return }
            if option != nil {
                option = nil
            } else if takesOptions, word == "--" {
                takesOptions = false
            } else if takesOptions, word.hasPrefix("-") {
                option = options.first { !$0.isFlag && $0.spellings.contains(word) }
            } else if let next = commands.first(where: { $0.name == word }) {
                command = next
            } else {
                argumentCount += 1
            }
        }

        func wanted(for current: String) -> Wanted {
            if let option { return .value(option.kind) }
            if takesOptions, current.hasPrefix("-") {
                return .choice(options.map { ("--" + $0.name, $0.summary) })
            }
            if !commands.isEmpty { return .choice(commands.map { ($0.name, $0.summary) }) }
            let arguments = command?.arguments ?? []
            let repeats = arguments.last?.repeats == true
            let index = repeats ? min(argumentCount, arguments.count - 1) : argumentCount
            return arguments.indices.contains(index) ? .value(arguments[index].kind) : .choice([])
        }
    }

    // MARK: Scripts

    /// The completion script for a shell: bash, zsh or fish.
    static func script(for shell: String, _ name: String) -> String {
        let call = "timeout 2 \(name) \(command)"
        return switch shell {
        case "zsh": zsh(name, call)
        case "fish": fish(name, call)
        default: bash(name, call)
        }
    }

    private static func zsh(_ name: String, _ call: String) -> String {
        """
        #compdef \(name)
        _\(name)() {
            local line
            local -a reply names texts
            reply=("${(@f)$(\(call) "${(@Q)words[2,CURRENT]}" 2>/dev/null)}")
            case $reply[1] in
                files) _files; return ;;
                folders) _files -/; return ;;
            esac
            for line in "${(@)reply[2,-1]}"; do
                names+=("${line%%$'\\t'*}")
                texts+=("${line/$'\\t'/  }")
            done
            compadd -l -d texts -a names
        }
        if [[ $funcstack[1] == _\(name) ]]; then
            _\(name) "$@"
        else
            compdef _\(name) \(name)
        fi

        """
    }

    private static func fish(_ name: String, _ call: String) -> String {
        """
        function __\(name)_complete
            set -l current (commandline -ct)
            set -l reply (\(call) (commandline -opc)[2..-1] "$current" 2>/dev/null)
            switch "$reply[1]"
                case files
                    __fish_complete_path "$current"
                case folders
                    __fish_complete_directories "$current"
                case '*'
                    printf '%s\\n' $reply[2..-1]
            end
        end
        complete -c \(name) -f -a '(__\(name)_complete)'

        """
    }

    private static func bash(_ name: String, _ call: String) -> String {
        """
        # bash 4.4 or later
        _\(name)() {
            local cur=${COMP_WORDS[COMP_CWORD]} line
            local -a reply=()
            COMPREPLY=()
            if [[ $cur == '=' ]]; then cur=''; fi
            mapfile -t reply < <(\(call) "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
            case ${reply[0]} in
                files) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
                folders) mapfile -t COMPREPLY < <(compgen -d -- "$cur") ;;
                *)
                    for line in "${reply[@]:1}"; do
                        COMPREPLY+=("$(printf '%q' "${line%%$'\\t'*}")")
                    done ;;
            esac
        }
        complete -F _\(name) \(name)

        """
    }
}

extension CommandOption {
    /// All its spellings: `--output`, `-o`.
    package var spellings: [String] { ["--" + name] + letters.map { "-\($0)" } }
}
