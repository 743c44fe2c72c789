internal import MusterModel
internal import MusterWire

/// The output of the program `observe`.
struct ObservationText {
    var text: String

    /// An observation with every member that the agent reads.
    static let example = """
        {"blank":false,"engine":{"cluster":"7f3a","recoveryEpoch":"0"},"member":"8e9e",\
        "warnings":["the disk is almost full"],"alarms":["the disk is full"],\
        "space":{"free":"400000000000","total":"1000000000000"},\
        "sizes":[{"group":"g1","bytes":"5000000000"}],\
        "copies":[{"group":"g2","bytes":"1000000","bytesTotal":"9000000"}],\
        "list":[{"group":"g1","applied":"91007","last":"91008",\
        "capabilities":{"startsAfterAdd":false,"seed":"raft","learnersMax":1,"demote":false,\
        "transfer":true,"selfPromotes":false,"addNeedsAllVoters":false,"copyStopsWrites":false,\
        "configurationVersion":"index"}}],\
        "groups":[{"group":"g1","state":"leader","term":"7","leader":"n1",\
        "view":{"confirmed":true,"changePermitted":true,"pending":false,\
        "version":{"term":"7","index":"1203"},"commit":"91007","firstIndex":"1",\
        "members":[{"node":"n1","store":"00000000000000000000000000000001","role":"voter",\
        "match":"91007","contactAge":"0"}]}}],\
        "id":"3","serverStart":"4711","serverName":"n1","unreached":[{"node":"n3"}],\
        "protected":[{"name":"orders","needed":1,"kind":"stream","storage":"disk",\
        "count":1,"wanted":1,"proved":true,"belongsToEngine":false,\
        "members":[{"id":"3","current":true}]}]}
        """

    /// - Throws: what is wrong, as a part of a sentence after the program's name.
    func read() throws(ExecutorProblem) -> StatedObservation {
        if text.allSatisfy(\.isWhitespace) {
            throw .unavailable(
                "prints nothing; it must print one JSON object, at least {\"blank\":true}")
        }
        do throws(JSONReadError) {
            return try JSONReader().read(Array(text.utf8), .input, StatedObservation.init(reading:))
        } catch {
            let example = error.pointer.flatMap(Self.example(at:)) ?? "{\"blank\":true}"
            throw .unavailable("prints no observation: \(error); right is, for example, \(example)")
        }
    }

    /// The members that the agent ignores, each with those that its object can have. For a text that
    /// can be read.
    func unknownMembers() -> [String] {
        var unknown = UnknownMembers()
        var lines: [String] = []
        func tell(_ name: String, in pointer: String, _ known: [String]) {
            lines.append("\"\(name)\" in \(pointer); known are \(known.joined(separator: ", "))")
        }
        // The text was read before.
        try? JSONReader().read(Array(text.utf8), .input) { root throws(JSONReadError) in
            for (name, value) in try root.object().members {
                let pointer = "/" + name.string
                let found =
                    switch name.string {
                    case "engine": unknown.find(in: value, as: EngineIdentity.self, at: pointer)
                    case "list": unknown.find(in: value, as: [NodeGroup].self, at: pointer)
                    case "groups": unknown.find(in: value, as: [StatedReport].self, at: pointer)
                    case "protected":
                        unknown.find(in: value, as: [StatedProtection].self, at: pointer)
                    case "space": unknown.find(in: value, as: DiskSpace.self, at: pointer)
                    case "sizes": unknown.find(in: value, as: [ReplicaSize].self, at: pointer)
                    case "copies": unknown.find(in: value, as: [CopyProgress].self, at: pointer)
                    default: [] as [UnknownMembers.Found]
                    }
                for each in found { tell(each.name, in: each.pointer, each.known) }
                if !Self.names.contains(name.string) { tell(name.string, in: "/", Self.names) }
            }
        }
        return lines
    }

    private static let names = [
        "blank", "engine", "member", "warnings", "list", "groups", "space", "sizes", "copies", "id",
        "protected", "serverStart", "serverName", "alarms", "unreached",
    ]

    /// A correct member for the place of an error: the innermost one that the example has.
    static func example(at pointer: String) -> String? {
        let names = pointer.split(separator: "/").reversed()
        return names.lazy.compactMap { member(String($0)) }.first
    }

    /// The member of the example with its value.
    static func member(_ name: String) -> String? {
        guard !name.contains("\""), let start = example.firstRange(of: "\"\(name)\":") else {
            return nil
        }
        // The value ends at the first comma or bracket that is not inside of it.
        var depth = 0
        var isQuoted = false
        var end = start.upperBound
        while end < example.endIndex {
            let character = example[end]
            if character == "\"" { isQuoted.toggle() }
            if !isQuoted {
                if depth == 0, ",]}".contains(character) { break }
                if "[{".contains(character) { depth += 1 }
                if "]}".contains(character) { depth -= 1 }
            }
            end = example.index(after: end)
        }
        return String(example[start.lowerBound..<end])
    }
}
