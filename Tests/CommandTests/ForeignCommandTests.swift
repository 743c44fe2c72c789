import MusterCommandLine
import Testing
import muster

/// The words of kubectl, etcdctl and Consul lead to a command of Muster.
@Suite struct ForeignCommandTests {
    @Test(arguments: [
        ("get", "nodes"), ("get events", "log"), ("health", "status"), ("history", "log"),
        ("cordon n1", "hold"), ("delete n1", "remove"), ("undrain n1", "release"),
        ("member list", "members"), ("member remove n1", "remove"), ("endpoint health", "status"),
        ("force-leave n1", "remove"), ("snapshot save f", "backup"), ("ndoes", "nodes"),
    ])
    func `an unknown command names the one that does its job`(line: String, meant: String) {
        let error = #expect(throws: CommandError.self) {
            try LineParser.parse(line.split(separator: " ").map(String.init), by: Table.program)
        }
        #expect(error?.description.contains("did you mean \"muster \(meant)\"?") == true)
    }

    @Test func `each hint names a command, and no foreign word is one`() {
        let commands = Set(Table.program.commands.map(\.name))
        #expect(commands.isSuperset(of: Table.program.foreignCommands.values))
        #expect(commands.isDisjoint(with: Table.program.foreignCommands.keys))
    }
}
