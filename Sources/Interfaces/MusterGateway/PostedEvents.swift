import MusterHTTP
import MusterLog
import MusterModel
import MusterRemote
import MusterRuntime
import MusterWire

/// The events of a request in the HTTP binding of CloudEvents 1.0: binary, structured or batched.
struct PostedEvents: Sendable {
    private(set) var all: [InputReader.Incoming] = []
    private let isBatch: Bool
    /// Where an event goes whose type has several topics; nil: to the first.
    private let topic: Topic?

    /// - Parameter content: the body, without its content coding.
    /// - Throws: the answer with what is wrong with the first bad event.
    init(_ request: HTTPRequest, content: [UInt8]) throws(HTTPResponse) {
        let type = request.header("content-type").map { MediaType(QuotedString.content(of: $0)) }
        guard type != .other else {
            throw .problem(
                415,
                "the content type is application/json with ce- headers, "
                    + "application/cloudevents+json or application/cloudevents-batch+json")
        }
        isBatch = type == .batch
        topic = request.query.first.flatMap { Topic(name: $0.value) }
        guard request.query.isEmpty || request.query.map(\.name) == ["topic"] && topic != nil else {
            throw .problem(400, "the only parameter is topic, for example topic=heartbeats")
        }
        guard isBatch || content.count <= CloudEvent.inputBytesMax else {
            throw Self.response(to: .tooLarge(bytes: content.count))
        }
        do {
            let body = SavedText.utf8(content)
            all = isBatch ? try batch(in: body) : [try single(in: body, request.headers)]
        } catch {
            throw .problem(400, "\(error)".replacing("the header ce_", with: "the header ce-"))
        }
        guard all.count <= LogQuestion.recordsMax else { throw .tooManyEvents }
    }

    /// Appends all events, or none if the client may not publish one of them.
    func publish(as grant: Grant, to source: LogSource, _ respond: @escaping HTTPServer.Responder)
        throws(HTTPResponse)
    {
        let records = try all.indices.map { index throws(HTTPResponse) in
            do throws(Rejection) {
                return try grant.record(for: all[index], source.facts)
            } catch {
                throw Self.response(to: error, place: isBatch ? "at /\(index): " : "")
            }
        }
        source.append(records) { results in
            do {
                respond(receipt(records, try results.map { try $0.get() }))
            } catch {
                let advice = "send the events again; it does no harm if some have arrived"
                respond(.problem(503, "\(error)", advice: advice).with("Retry-After", "1"))
            }
        }
    }

    private static func response(to rejection: Rejection, place: String = "") -> HTTPResponse {
        switch rejection {
        case .unreadable(let reason): .problem(400, place + reason)
        case .forbidden(let reason): .problem(403, place + reason)
        case .tooLarge: .problem(413, place + "an event may have \(CloudEvent.inputBytesMax) bytes")
        case .misplaced: .problem(503, "the log was replaced")
        }
    }

    private func receipt(_ records: [NewRecord], _ places: [Appended]) -> HTTPResponse {
        let json = JSONWriter.document { writer in
            writer.array(of: all.indices) { writer, index in
                writer.object { writer in
                    writer.member("id", all[index].event.id)
                    writer.member("topic", records[index].partition.topic.name)
                    writer.member("partition", records[index].partition.partition)
                    writer.member("offset", places[index].offset)
                    writer.member(
                        "time", RFC3339.text(milliseconds: places[index].appended.milliseconds))
                }
            }
        }
        return HTTPResponse(200, json: json + [UInt8(ascii: "\n")])
    }

    // MARK: Reading

    private func single(in body: [UInt8], _ fields: [HTTPRequest.Field]) throws(JSONReadError)
        -> InputReader.Incoming
    {
        let headers = fields.compactMap { field -> Header? in
            if field.name == "content-type" {
                return Header(name: Array(field.name.utf8), value: Array(field.value.utf8))
            }
            guard field.name.hasPrefix("ce-") else { return nil }
            // The binding asks for escapes, but some libraries send a percent sign as it is.
            let plain = QuotedString.content(of: field.value)
            let value = HTTPTarget.decode(plain[...]) ?? plain
            return Header(
                name: Array("ce_\(field.name.dropFirst(3))".utf8), value: Array(value.utf8))
        }
        return try CloudEventReader().read(key: nil, headers: headers, value: body, incoming)
    }

    private func batch(in body: [UInt8]) throws(JSONReadError) -> [InputReader.Incoming] {
        try JSONReader().read(body, .input) { root throws(JSONReadError) in
            var found: [InputReader.Incoming] = []
            for value in try root.array().prefix(LogQuestion.recordsMax + 1) {
                do throws(JSONReadError) {
                    let event = try CloudEvent(reading: value)
                    found.append(
                        try CloudEvent.withData(of: value) { data throws(JSONReadError) in
                            try incoming(event, data)
                        })
                } catch  where error.pointer == "/type" {
                    throw JSONReadError(sentence: error.sentence, pointer: value.pointer + "/type")
                } catch {
                    throw error
                }
            }
            return found
        }
    }

    private func incoming(_ event: CloudEvent, _ data: JSONValue) throws(JSONReadError)
        -> InputReader.Incoming
    {
        let topics = MessageType(name: event.type)?.topics ?? []
        return try InputReader.incoming(
            event, data, on: topics.first { $0 == topic } ?? topics.first ?? .events)
    }
}
