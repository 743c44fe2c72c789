import MusterCommandLine
import MusterModel
import MusterRemote
import MusterViews
import MusterWire

// The path that takes CloudEvents.

extension OpenAPIDocument {
    static var publish: ResultValue.Member {
        let headers = attributes.map { attribute -> ResultValue in
            [
                "name": .text("ce-" + attribute.name), "in": "header", "schema": attribute.value,
                "description": "required in the binary mode",
            ]
        }
        let topic = parameter(
            "topic", "heartbeats for a groupObserved that is only evidence",
            ["type": "string", "enum": .texts(["events", "heartbeats"])])
        let batch: ResultValue = [
            "type": "array", "items": event, "maxItems": .number(Int64(LogQuestion.recordsMax)),
        ]
        let content: ResultValue = [
            "application/json": ["schema": data], "application/cloudevents+json": ["schema": event],
            "application/cloudevents-batch+json": ["schema": batch],
        ]
        let post: ResultValue = [
            "operationId": "publish", "summary": "publish events",
            "description": .text(
                "The HTTP binding of CloudEvents 1.0: binary, structured or batched. The answer comes "
                    + "when the log has all events. If one is bad, none is published."),
            "parameters": .array(headers + [topic]),
            "requestBody": ["required": .flag(true), "content": content],
            "responses": .object([.init(name: "200", value: receipts)] + refusals),
        ]
        return .init(name: "/publish", value: ["post": post])
    }

    private static let text: ResultValue = ["type": "string", "minLength": .number(1)]

    private static let data: ResultValue = [
        "type": "object", "description": "`muster schemas FOLDER` writes the schema of each type",
    ]

    private static var attributes: [ResultValue.Member] {
        let types = MessageType.all.filter(\.isInput).map(\.name)
        return [
            .init(name: "specversion", value: ["const": .text(CloudEvent.specVersion)]),
            .init(name: "id", value: text), .init(name: "source", value: text),
            .init(name: "type", value: ["type": "string", "enum": .texts(types)]),
        ]
    }

    private static var event: ResultValue {
        object(attributes + [.init(name: "data", value: data)])
    }

    private static var receipts: ResultValue {
        let members = ["id", "topic", "offset", "time"].map {
            ResultValue.Member(name: $0, value: text)
        }
        let receipt = object(members + [.init(name: "partition", value: ["type": "integer"])])
        return [
            "description": "the place and the time of each event in the log",
            "content": ["application/json": ["schema": ["type": "array", "items": receipt]]],
        ]
    }

    private static var refusals: [ResultValue.Member] {
        let problem: ResultValue = ["schema": ["$ref": "#/components/schemas/problem"]]
        return [400, 401, 403, 413, 415, 429, 503].map { status in
            let about = status == 400 ? "an event is not valid" : meaning(status)
            return .init(
                name: "\(status)",
                value: [
                    "description": .text(about), "content": ["application/problem+json": problem],
                ])
        }
    }

    private static func object(_ members: [ResultValue.Member]) -> ResultValue {
        ["type": "object", "properties": .object(members), "required": .texts(members.map(\.name))]
    }
}
