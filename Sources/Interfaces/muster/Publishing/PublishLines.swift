import MusterCommandLine
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews
import MusterWire

/// The command `publish lines`: publishes CloudEvents in structured mode, one per line.
enum PublishLines {
    static let command = Command(
        "lines", "publish CloudEvents from a file with one JSON object per line",
        discussion: """
            Each line is a CloudEvent in structured mode, as described in the schemas. The command \
            checks the lines like a manager. It checks a whole file before it publishes the first \
            line, so an invalid line prevents all others. Lines from a pipe are checked and \
            published one by one, up to the first invalid line.

            The command ignores empty lines. It also reads UTF-16 with a byte order mark.

            In a Raft cluster, it publishes events of the type muster.groupObserved.v1 to the \
            topic events, or with --soft to the topic heartbeats.
            """,
        examples: [
            .init("publish lines facts.jsonl", "publish all lines of a file"),
            .init("publish lines facts.jsonl --check", "count the valid lines and publish nothing"),
            .init("publish lines - --keep-going", "read from a pipe and skip invalid lines"),
        ],
        arguments: [
            CommandArgument("FILE", .file, "the file; -: standard input", count: .atMostOne)
        ],
        options: [
            CommandOption(
                flag: "soft",
                summary: "publish observations to the topic heartbeats, if they contain no change"),
            CommandOption(flag: "keep-going", summary: "skip invalid lines, and fail at the end"),
            CommandOption(
                flag: "check",
                summary: "check the lines, name members that have no effect, and publish nothing"),
        ],
        exitCodes: [.notPermitted], result: .page(PublishedLines.self)
    ) { call in
        let file = try LineFile(call.argument("FILE") ?? "-")
        if call.flag("check") {
            var run = Run(call: call, file: file)
            try await run.pass(checkOnly: true)
            return try run.end(nil)
        }
        return try await call.withExistingLog { log in
            let publisher = try await Publisher(log)
            var run = Run(
                call: call, file: file, publisher: publisher, names: try await ClusterNames(of: log)
            )
            if file.isRepeatable, !call.flag("keep-going") {
                try await run.pass(checkOnly: true)
                file.rewind()
            }
            try await run.pass(checkOnly: false)
            return try run.end(try await publisher.drain())
        }
    }

    private struct Run {
        let call: Invocation
        let file: LineFile
        /// Nil if the lines are only checked.
        var publisher: Publisher?
        /// The clusters of the log, to warn about new ones with similar names.
        var names: ClusterNames?
        let inputs = InputReader()
        let json = JSONReader()
        private var unknown = UnknownMembers()
        /// The unknown members that were named already, each with its type.
        private var named: Set<[String]> = []
        var good = 0
        var refused = 0
        var bytes: Int64 = 0

        init(
            call: Invocation, file: LineFile, publisher: Publisher? = nil,
            names: ClusterNames? = nil
        ) {
            self.call = call
            self.file = file
            self.publisher = publisher
            self.names = names
        }

        mutating func pass(checkOnly: Bool) async throws {
            (good, refused, bytes) = (0, 0, 0)
            let progress = ProgressBar(
                checkOnly ? "checking" : "publishing", total: file.length, call.context)
            defer { progress.end() }
            try await file.read { line, number in
                bytes += Int64(line.count) + 1
                progress.update(bytes)
                if line.allSatisfy({ $0 == 0x20 || $0 == 0x09 || $0 == 0x0D }) { return }
                do {
                    let (topic, cluster) = try check(line)
                    if let warning = names?.warning(of: cluster) { call.output.note(warning) }
                    if call.flag("check") { try nameUnknown(line, number) }
                    if !checkOnly { try await publish(line, topic, cluster) }
                    good += 1
                } catch let error as JSONReadError {
                    let isText = String(validating: line, as: UTF8.self) != nil
                    try await refuse(error, number, isText: isText, checkOnly: checkOnly)
                }
            }
        }

        /// Names members that have no effect, because they are misspelt or come from a later version.
        private mutating func nameUnknown(_ line: [UInt8], _ number: Int) throws {
            var found: (type: String, members: [UnknownMembers.Found]) = ("", [])
            try json.read(line, .input) { root throws(JSONReadError) in
                var object = try root.object()
                let name = try object.required("type").string()
                guard let data = object.member("data"), let type = MessageType(name: name),
                    !type.isOld
                else {
                    return
                }
                found = (name, unknown.find(in: data, of: type))
            }
            for member in found.members where named.insert([found.type, member.name]).inserted {
                let near = NearestWord.find(member.name, among: member.known)
                let advice: EscapedText = near.map { "; did you mean \"\($0)\"?" } ?? ""
                call.output.note(
                    "\(file.name):\(number): \(member.pointer) has the unknown field "
                        + "\"\(member.name)\", which is ignored\(advice)")
            }
        }

        private func check(_ line: [UInt8]) throws -> (Topic, ClusterID) {
            if good + refused == 0 { try requireLines(line) }
            let topic = topic(of: line)
            let incoming = try inputs.read(topic, key: nil, headers: Self.headers, value: line)
            let cluster = incoming.message.cluster
            if (names ?? ClusterNames(known: [])).isSlip(cluster) {
                let name: EscapedText = "\"\(cluster.text)\""
                throw JSONReadError(
                    sentence: "the name \(name.text) begins or ends with a space",
                    pointer: "/data/cluster")
            }
            if let objection = incoming.objectionOfRaft, names?.kind(of: cluster) == .raft {
                throw objection.error
            }
            // The size limit includes the key.
            _ = try inputs.read(
                topic, key: Array(cluster.text.utf8), headers: Self.headers, value: line)
            return (topic, cluster)
        }

        private static let headers = [
            Header(
                name: Array("content-type".utf8),
                value: Array("application/cloudevents+json".utf8))
        ]

        /// The first topic of the message's type; `events` for an unknown type, which the strict
        /// reader then reports.
        private func topic(of line: [UInt8]) -> Topic {
            // The strict reader reports errors.
            let name = try? json.read(line, .input) { root throws(JSONReadError) -> String in
                var object = try root.object()
                return try object.required("type").string()
            }
            guard let type = name.flatMap({ MessageType(name: $0) }) else { return .events }
            if call.flag("soft"), type.topics.contains(.heartbeats) { return .heartbeats }
            return type.topics.first(where: \.isInput) ?? .events
        }

        /// - Throws: an error if the first line is the start of a longer document.
        private func requireLines(_ line: [UInt8]) throws {
            let text = line.filter { $0 > 0x20 }
            if text.first == UInt8(ascii: "[") {
                throw CommandError.usage(
                    "\(file.name) contains a list of events, not one event per line",
                    advice: "write each event on a separate line: jq -c '.[]' FILE")
            }
            if text == [UInt8(ascii: "{")] {
                throw CommandError.usage(
                    "\(file.name) contains an event on several lines",
                    advice: "write each event on one line: jq -c . FILE")
            }
        }

        private func publish(_ line: [UInt8], _ topic: Topic, _ cluster: ClusterID) async throws {
            guard let publisher else { return }
            try await publisher.publish(
                NewRecord(
                    try await publisher.partition(topic, of: cluster),
                    key: Array(cluster.text.utf8),
                    headers: Self.headers, value: line))
        }

        private mutating func refuse(
            _ error: JSONReadError, _ number: Int, isText: Bool, checkOnly: Bool
        ) async throws {
            refused += 1
            let sentence: EscapedText =
                "\(file.name):\(number): \(EscapedText(trusted: error.description))"
                + (isText ? "" : "; save the file as UTF-8")
            if call.flag("keep-going") || call.flag("check") {
                call.output.note(sentence)
                return
            }
            try await publisher?.drain()
            let before: EscapedText =
                checkOnly
                ? "nothing was published; correct the line, or skip it with --keep-going"
                : "\(counted(good, "line")) before it \(good == 1 ? "was" : "were") published; correct "
                    + "the line and continue from there"
            throw CommandError(.failed, sentence, advice: before)
        }

        func end(_ newest: Position?) throws -> ExitCode {
            if good + refused == 0 { call.output.note("\(file.name) contains no events") }
            let isCheck = publisher == nil
            try call.show(
                PublishedLines(
                    acceptable: isCheck ? good : nil, published: isCheck ? 0 : good,
                    refused: refused, newest: newest))
            return refused == 0 ? .ok : .failed
        }
    }
}

private struct PublishedLines: ResultObject {
    let acceptable: Int?
    let published: Int
    let refused: Int
    let newest: Position?

    static let form = ResultForm<PublishedLines>([
        .init("acceptable", "with --check: number of valid lines", title: "valid lines") {
            $0.acceptable
        },
        .init("published", "number of published lines") { $0.published },
        .init("refused", "number of invalid lines") { $0.refused },
        .init("topic", "the topic of the newest record", title: "newest") {
            $0.newest?.partition.topic.name
        },
        .init("partition", "the partition of that record") { $0.newest?.partition.partition },
        .init("offset", "the offset of that record") { $0.newest?.offset },
    ])
}
