import MusterModel
import MusterWire
import Testing

/// Requests in the types of 0.46.0, with the fields in the order in which that release wrote them.
struct OldRequestTests {
    struct Old: Sendable {
        let type: String
        let fields: String
        let action: Request.Action
    }

    private static let permit = Request.Action.permit(node: Sample.n3, lasting: .seconds(900))

    static let all = [
        Old(type: "holdUntilBack", fields: #""node":"n3","lasting":"900000""#, action: permit),
        Old(type: "holdUntilFinished", fields: #""node":"n3","lasting":"900000""#, action: permit),
    ]

    private func read(_ type: String, _ fields: String) throws -> InputReader.Incoming {
        let event = CloudEvent(id: "1", source: "/test", type: "muster.\(type)Requested.v1")
        let common =
            #""cluster":"orders","request":"r-1","principal":"ann","reason":"","validFor":"60000""#
        return try InputReader().read(
            .requests, key: nil, headers: event.headers, value: Array("{\(common),\(fields)}".utf8))
    }

    @Test(arguments: all)
    func `it is read as a present request, and passed on as one`(_ old: Old) throws {
        let incoming = try read(old.type, old.fields)
        guard case .request(let request) = incoming.message.content else {
            Issue.record("no request")
            return
        }
        #expect(request.action == old.action)
        let record = incoming.message.outgoing(incoming.event)
        let again = try InputReader().read(
            record.topic, key: record.key, headers: record.headers, value: record.value)
        #expect(again.message == incoming.message)
        #expect(again.event.type != incoming.event.type)
    }

    @Test(arguments: all)
    func `it is read from a decision or a snapshot in which it waits`(_ old: Old) throws {
        let text = #"{"type":"muster.\#(old.type)Requested.v1",\#(old.fields)}"#
        let action = try reading(text, .exact) { value throws(JSONReadError) in
            try Request.Action(reading: value)
        }
        #expect(action == old.action)
    }
}
