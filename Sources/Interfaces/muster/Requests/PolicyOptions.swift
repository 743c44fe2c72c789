import MusterCommandLine
import MusterJournal
import MusterList
import MusterModel
import MusterRuntime
import MusterViews

/// The settings of a policy as options of `configure`: their names with hyphens.
enum PolicyOptions {
    static let all = [automation] + ofMembers

    private static let automation = CommandOption(
        "automation", value: "MODE", .word(Policy.Mode.allCases.map(\.rawValue)),
        "the mode of all kinds of automation; the option of one kind, such as --removal, "
            + "makes an exception")

    private static let ofMembers: [CommandOption] = Policy.members.flatMap {
        member -> [CommandOption] in
        let option = option(member)
        guard case .nodes = member.place else { return [option] }
        return [
            option,
            CommandOption(
                flag: option.name + "-none",
                summary: "clear the list of nodes that may join automatically"),
        ]
    }

    /// The changes from the options and from the file. Options take precedence.
    static func patch(_ call: Invocation) throws -> PolicyPatch {
        let file = try call.text(file.name).map { try read($0, call) }
        return try patch(from: [call.texts, { file?.entries[$0]?.values ?? [] }])
    }

    /// Reads a YAML file with these options as keys, also in the spelling of the journal
    /// (`removalDelay`).
    static func read(_ path: String, _ call: Invocation) throws(CommandError) -> ConfigurationFile {
        try ConfigurationFile.read(try call.context.read(path), path: path, settings: all)
    }

    /// - Parameter sources: each returns the valid values of an option. The first takes precedence.
    static func patch(from sources: [(String) -> [String]]) throws -> PolicyPatch {
        func values(_ names: String...) -> [String] {
            sources.flatMap { names.map($0) }.first { !$0.isEmpty } ?? []
        }
        var patch = PolicyPatch()
        for member in Policy.members {
            let name = name(member)
            let text = values(name).last
            switch member.place {
            case .mode(let path):
                let mode = values(name, automation.name).last
                patch[dynamicMember: path] = mode.flatMap(Policy.Mode.init(rawValue:))
            case .choice(let choice): choice.words.set(text, &patch)
            case .count(let path):
                patch[dynamicMember: path] = text.flatMap { Int64($0) }.map { UInt32(clamping: $0) }
            case .release(let path): patch[dynamicMember: path] = text
            case .length(let path):
                patch[dynamicMember: path] = text.flatMap(DurationText.milliseconds)
                    .map { .milliseconds($0) }
            case .nodes(let path):
                let nodes = try values(name).map { try node($0, name) }
                if !nodes.isEmpty { patch[dynamicMember: path] = Set(nodes).sorted() }
                if values(name + "-none").last == "true" { patch[dynamicMember: path] = [] }
            }
        }
        return patch
    }

    static let file = CommandOption(
        "file", "f", value: "FILE", .file,
        "a YAML file with these options as keys; the command line takes precedence")

    private static func node(_ text: String, _ option: String) throws(CommandError) -> NodeID {
        do throws(NameError) {
            return try NodeID(text)
        } catch {
            throw .usage("\(option): the node \"\(text)\" \(error.description)")
        }
    }

    static func option(_ member: PolicyMember) -> CommandOption {
        let (name, meaning) = (name(member), "\(member.meaning)")
        let ofList = PolicyMembers.text(member.value(in: Policy(describing: ListPolicy())))
        let ofRaft = PolicyMembers.text(member.value(in: Policy()))
        let initial = ofList == ofRaft ? ofList : "\(ofList) in a list, otherwise \(ofRaft)"
        let summary =
            meaning.prefix(1).lowercased() + meaning.dropFirst().dropLast()
            + " (initially \(initial))"
        return switch member.place {
        case .mode:
            CommandOption(name, value: "MODE", .word(Policy.Mode.allCases.map(\.rawValue)), summary)
        case .choice(let choice):
            CommandOption(name, value: "WORD", .word(choice.words.all), summary)
        case .nodes:
            CommandOption(
                name, value: "NODE", .text, summary + "; replaces the current list", repeats: true)
        case .count: CommandOption(name, value: "COUNT", .number(0...1_000_000), summary)
        case .release: CommandOption(name, value: "RELEASE", .text, summary)
        case .length: CommandOption(name, value: "TIME", .duration, summary)
        }
    }

    /// `removalDelay` as `removal-delay`.
    private static func name(_ member: PolicyMember) -> String {
        "\(member.name)".map { $0.isUppercase ? "-" + $0.lowercased() : String($0) }.joined()
    }
}
