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

    private static let name = RequestID(unchecked: "work")
    private static let permit = Request.Action.permit(node: Sample.n3, lasting: .seconds(900))

    static let all = [
        Old(type: "holdUntilBack", fields: #""node":"n3","lasting":"900000""#, action: permit),
        Old(type: "holdUntilFinished", fields: #""node":"n3","lasting":"900000""#, action: permit),
        Old(
            type: "claim",
            fields: #""node":"n3","operation":"permit","name":"work","lasting":"900000""#,
            action: .named(name, permit)),
        Old(
            type: "claim", fields: #""node":"n3","operation":"hold","name":"work""#,
            action: .named(name, .hold(node: Sample.n3, lasting: .seconds(3600)))),
        Old(
            type: "claim",
            fields:
                #""node":"n3","operation":"finish","settling":"5000","needsBoot":true,"name":"work""#,
            action: .named(name, .finish(node: Sample.n3, settling: .seconds(5), needsBoot: true))),
        Old(
            type: "claim", fields: #""node":"n3","operation":"release","name":"work""#,
            action: .named(name, .release(node: Sample.n3))),
        Old(
            type: "pauseClaim", fields: #""operation":"pause","name":"work","lasting":"900000""#,
            action: .named(name, .pause(lasting: .seconds(900)))),
        Old(
            type: "pauseClaim", fields: #""operation":"resume","name":"work""#,
            action: .named(name, .resume)),
        Old(
            type: "memberList", fields: #""policy":{"membership":"events"}"#,
            action: .configure(.choosingMemberList)),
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

    @Test(arguments: [
        #"holdUntilBackRequested.v1","node":"n1""#,
        #"holdUntilFinishedRequested.v1","node":"n1""#,
        #"claimRequested.v1","node":"n1","operation":"permit","name":"work""#,
        #"claimRequested.v1","node":"n1","operation":"hold","name":"work""#,
    ])
    func `a waiting request is written again with the same bytes`(_ old: String) throws {
        let present = String(decoding: Sample.waitingRequest.json(), as: UTF8.self)
        let stored = present.replacing(#"permitRequested.v1","node":"n1""#, with: old)
        try #require(stored != present)
        let waiting = try reading(stored, .exact) { value throws(JSONReadError) in
            try WaitingRequest(reading: value)
        }
        #expect(String(decoding: waiting.json(), as: UTF8.self) == stored)
    }

    @Test func `a request about a named claim still needs its name`() {
        #expect(throws: JSONReadError.self) {
            try read("claim", #""node":"n3","operation":"release""#)
        }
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
