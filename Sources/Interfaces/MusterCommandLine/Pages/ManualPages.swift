/// Manual pages with the `man` macros of roff.
struct ManualPages {
    struct Page {
        /// The file's name: `muster-log.1`.
        let name: String
        let text: String
    }

    let program: Program

    /// Pages for the program, each command and the configuration file.
    func all() -> [Page] {
        [programPage()] + program.leaves.map { page(of: $0.command, at: $0.path) }
            + [configurationPage()]
    }

    private func programPage() -> Page {
        var roff = head(program.name, section: 1)
        roff += section("NAME", "\(program.name) - \(program.summary)")
        roff += section("SYNOPSIS", "\(program.name) [options] COMMAND [...]")
        roff += discussion(program.discussion)
        roff += section("EXAMPLES", program.items(program.examples))
        for part in program.sections {
            let leaves = part.commands.flatMap { $0.leaves() }
            roff += section(
                part.title.uppercased(),
                leaves.map { ($0.path.joined(separator: " "), $0.command.summary) })
        }
        roff += section("OPTIONS", program.items(program.options))
        roff += section("EXIT STATUS", ExitCode.allCases.map(\.item))
        roff += section("SEE ALSO", "\(program.name).yaml(5)")
        return Page(name: program.name + ".1", text: roff)
    }

    private func page(of command: Command, at path: [String]) -> Page {
        let full = program.line(path)
        let stem = ([program.name] + path).joined(separator: "-")
        var roff = head(stem, section: 1)
        roff += section("NAME", "\(stem) - \(command.summary)")
        roff += section("SYNOPSIS", command.usage(as: full))
        roff += discussion(command.discussion)
        roff += section("EXAMPLES", program.items(command.examples))
        roff += section("ARGUMENTS", command.arguments.map { ($0.name, $0.summary) })
        roff += section("OPTIONS", program.items(command.options))
        if let shape = command.shape {
            roff += ".SH RESULT\n.nf\n" + lines(shape.helpText()) + ".fi\n"
        }
        let codes = [ExitCode.ok, .failed] + command.exitCodes + [.usage]
        roff += section("EXIT STATUS", codes.map(\.item))
        roff += section("SEE ALSO", "\(program.name)(1)")
        return Page(name: stem + ".1", text: roff)
    }

    private func configurationPage() -> Page {
        let name = program.name + ".yaml"
        var roff = head(name, section: 5)
        roff += section("NAME", "\(name) - configuration of \(program.name)")
        roff += discussion(
            """
            The file is a YAML mapping of keys to values. The program reads these files: the one \
            that --config or \(program.variablePrefix)CONFIG names, \
            ~/.config/\(program.name)/config.yaml, and /etc/\(program.name)/\(program.name).yaml. \
            For each key, the first file that contains it takes precedence. Environment variables \
            take precedence over files, and options over variables. An unknown key is an error.
            """)
        roff += section("KEYS", program.settings.map { ($0.name, program.note($0)) })
        roff += section("SEE ALSO", "\(program.name)(1)")
        return Page(name: name + ".5", text: roff)
    }

    // MARK: Roff

    private func head(_ name: String, section: Int) -> String {
        ".TH \"" + escape(name.uppercased()) + "\" \"\(section)\" \"\" \""
            + escape(program.name + " " + program.version) + "\"\n"
    }

    private func section(_ title: String, _ text: String) -> String {
        ".SH " + title + "\n" + line(text)
    }

    private func discussion(_ text: String) -> String {
        let paragraphs = Prose.paragraphs(text)
        guard !paragraphs.isEmpty else { return "" }
        return ".SH DESCRIPTION\n" + paragraphs.map { line($0) }.joined(separator: ".PP\n")
    }

    /// Nothing without items.
    private func section(_ title: String, _ items: [Prose.Item]) -> String {
        guard !items.isEmpty else { return "" }
        return ".SH " + escape(title) + "\n"
            + items.map { term, text in
                ".TP\n\\fB" + escape(String(term.drop { $0 == " " })) + "\\fR\n" + line(text)
            }.joined()
    }

    private func lines(_ text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
            .map { line(String($0)) }.joined()
    }

    /// Prevents that roff reads a line of text as a request.
    private func line(_ text: String) -> String {
        let escaped = escape(text)
        let isRequest = escaped.hasPrefix(".") || escaped.hasPrefix("'")
        return (isRequest ? "\\&" : "") + escaped + "\n"
    }

    private func escape(_ text: String) -> String {
        var escaped = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": escaped += "\\e"
            case "-": escaped += "\\-"
            case "\"": escaped += "\\(dq"
            case "~": escaped += "\\(ti"
            case "^": escaped += "\\(ha"
            case _ where scalar.isASCII: escaped.unicodeScalars.append(scalar)
            // Numbers do not depend on the encoding of the page.
            default:
                let hex = String(scalar.value, radix: 16, uppercase: true)
                escaped += "\\[u" + String(repeating: "0", count: max(0, 4 - hex.count)) + hex + "]"
            }
        }
        return escaped
    }
}
