import MusterLog
import MusterModel
import MusterTesting
import MusterWire

extension FuzzTarget {
    /// The records of the input topics: headers, CloudEvents in both modes, data.
    static let inputs = FuzzTarget(name: "inputs", share: 400) { corpus in
        let maker = InputMaker(corpus)
        let checker = InputChecker()
        return Body(
            draw: { maker.record(&$0).bytes }, run: { try checker.check(FuzzRecord($0)) })
    }
}

/// Creates inputs from golden records.
struct InputMaker: Sendable {
    private let seeds: [FuzzRecord]
    private let donors: [[UInt8]]
    private let mutator: DocumentMutator
    private let types: [[UInt8]]

    init(_ corpus: FuzzCorpus) {
        let binary = corpus.records(on: .events, .requests, .heartbeats)
        let structured = binary.map { record in
            let event =
                #"{"specversion":"1.0","id":"e-1","source":"/n","type":""# + Self.type(record)
                + #"","correlationid":"c-1","data":"#
            return FuzzRecord(
                topic: record.topic,
                headers: [
                    Header(
                        name: Array("content-type".utf8),
                        value: Array("application/cloudevents+json".utf8))
                ], value: Array(event.utf8) + (record.value ?? []) + Array("}".utf8))
        }
        seeds = binary + binary + structured
        donors = seeds.compactMap(\.value)
        mutator = DocumentMutator(words: corpus.words)
        types = MessageType.all.map { Array($0.name.utf8) }
    }

    private static func type(_ record: FuzzRecord) -> String {
        let header = record.headers.first { $0.name == Array("ce_type".utf8) }
        return String(decoding: header?.value ?? [], as: UTF8.self)
    }

    /// A golden record, usually with changes.
    func record(_ random: inout SeededGenerator) -> FuzzRecord {
        var record = seeds[random.pick(seeds.count)]
        if random.happens(perMille: 20) { return record }
        if !random.happens(perMille: 100) {
            record.value = mutator.mutate(record.value ?? [], &random, donors: donors)
        }
        if random.happens(perMille: 250) { change(&record.headers, &random) }
        if random.happens(perMille: 20) {
            record.topic = [.events, .requests, .heartbeats][random.pick(3)]
        }
        if random.happens(perMille: 5) { record.value = nil }
        if random.happens(perMille: 5) {
            record.value = [UInt8](repeating: UInt8(ascii: " "), count: 65_000 + random.pick(800))
        }
        return record
    }

    private func change(_ headers: inout [Header], _ random: inout SeededGenerator) {
        guard !headers.isEmpty else { return }
        let place = random.pick(headers.count)
        switch random.pick(9) {
        case 0: headers.remove(at: place)
        case 1: headers.append(headers[place])
        case 2: headers[place].value = nil
        case 3: headers[place].value = []
        case 4:
            headers[place].value = DocumentMutator.texts[random.pick(DocumentMutator.texts.count)]
        case 5:
            var value = headers[place].value ?? []
            ByteMutator.change(&value, &random)
            headers[place].value = value
        case 6:
            if let type = headers.firstIndex(where: { $0.name == Array("ce_type".utf8) }) {
                headers[type].value = types[random.pick(types.count)]
            }
        case 7: ByteMutator.change(&headers[place].name, &random)
        default:
            let name = Array("ce_x\(random.pick(3))".utf8)
            headers.append(Header(name: name, value: Array("1".utf8)))
        }
    }
}

/// Checks the promises about inputs.
final class InputChecker {
    private let reader = InputReader()
    private let json = JSONReader()
    private let origin = EventOrigin(id: "e-1", source: "/n")

    func check(_ input: FuzzRecord) throws -> FuzzTarget.Tally {
        let incoming: InputReader.Incoming
        do throws(JSONReadError) {
            incoming = try reader.read(
                input.topic, key: nil, headers: input.headers, value: input.value)
        } catch {
            try check(error, input)
            return .refused
        }
        let again = incoming.message.outgoing(origin)
        do {
            let read = try reader.read(
                again.topic, key: again.key, headers: again.headers, value: again.value)
            try demand(
                read.message == incoming.message, "the input is different after writing and reading"
            )
        } catch let error as JSONReadError {
            throw FuzzFailure("the input is refused after writing: \(error)")
        }
        try checkJournaled(incoming, input)
        try checkFastPath(incoming.message, input)
        return .read
    }

    /// Checks that the quarantine record has a reason and all bytes, and is read as it was written.
    private func check(_ error: JSONReadError, _ input: FuzzRecord) throws {
        try demandHarmless(error.description, "the refusal")
        let record = QuarantineRecord(
            error, at: Position(TopicPartition(input.topic, 0), Offset(7)), key: nil,
            headers: input.headers, value: input.value, sha256: SHA256.hash(of: input.value ?? []))
        let size = (input.value?.count ?? 0)
        try demand(
            size > QuarantineRecord.keptMax / 2 || record.value == input.value,
            "the quarantine record lacks bytes")
        let read = try json.read(record.outgoing().value ?? [], .exact) {
            root throws(JSONReadError) in try QuarantineRecord(reading: root)
        }
        try demand(read == record, "the quarantine record is different after writing and reading")
        if let offset = error.offset {
            try demand(0...size ~= offset, "the offset \(offset) is outside of the value")
        }
    }

    /// Checks that the journal form of an input is read as the same input.
    private func checkJournaled(_ incoming: InputReader.Incoming, _ input: FuzzRecord) throws {
        let event = incoming.event.structuredForm(value: input.value ?? [])
        do {
            let read = try reader.read(input.topic, causeEvent: event)
            try demand(read.message == incoming.message, "the journal form is another input")
            try demand(
                read.correlation == incoming.correlation,
                "the journal form has another correlation")
        } catch let error as JSONReadError {
            throw FuzzFailure("the journal form cannot be read: \(error)")
        }
    }

    /// Checks that the fast path for heartbeats and reports reads the same message.
    private func checkFastPath(_ message: InputMessage, _ input: FuzzRecord) throws {
        guard input.topic == .heartbeats, let value = input.value else { return }
        let plain = PlainHeaders(noting: input.headers)
        let fast = value.withUnsafeBytes { reader.signOfLife(plain, keyBytes: 0, value: $0) }
        let known = value.withUnsafeBytes { reader.knownHeartbeat($0) }
            .map { InputMessage($0.cluster, .heartbeat($0.heartbeat)) }
        for found in [fast, known].compactMap({ $0 }) {
            try demand(found == message, "the fast path reads another message")
        }
    }
}

extension PlainHeaders {
    /// Notes these headers, like a manager.
    init(noting headers: [Header]) {
        self.init()
        for header in headers {
            header.name.withUnsafeBytes { name in
                if let value = header.value {
                    value.withUnsafeBytes { note(name, $0) }
                } else {
                    note(name, nil)
                }
            }
        }
    }
}
