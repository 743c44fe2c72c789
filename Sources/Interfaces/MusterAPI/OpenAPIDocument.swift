import MusterCommandLine
import MusterHTTP
import MusterViews

/// The description of the HTTP API (OpenAPI 3.1). It is generated from the table of commands.
struct OpenAPIDocument {
    let version: String
    /// The segments before the path of the API.
    let base: [String]
    let commands: APICommands
    let servesLog: Bool

    var value: ResultValue {
        let queries = commands.queries.map { path($0, under: "") }
        let requests = commands.requests.flatMap { [path($0, under: "/dry-run"), change($0)] }
        return [
            "openapi": "3.1.0",
            "info": [
                "title": "Muster", "version": .text(version),
                "description": .text(
                    "Every path is a command of the program: /COMMAND/ARGUMENT?OPTION=VALUE answers "
                        + "with the result of: muster COMMAND ARGUMENT --OPTION VALUE -o json"),
                "license": ["name": "Apache-2.0"],
            ],
            "servers": .array([
                ["url": .text("/" + (base + ["api", "v1"]).joined(separator: "/"))]
            ]),
            "paths": .object(
                queries + requests + [events, targets] + (servesLog ? [Self.publish] : [])),
            "security": servesLog ? .array([["token": .array([])]]) : nil,
            "components": [
                "schemas": ["problem": Self.problem],
                "securitySchemes": ["token": ["type": "http", "scheme": "bearer"]],
            ],
        ]
    }

    // MARK: Paths

    private func path(_ command: Command, under prefix: String) -> ResultValue.Member {
        let isDry = !prefix.isEmpty
        let options = command.parameters.filter { !isDry || !Self.sendingOptions.contains($0.name) }
        var parameters = command.arguments.map { Self.parameter($0) }
        parameters += options.map { Self.parameter($0.name, $0.summary, Self.schema($0)) }
        if command.hasPages {
            parameters += APICall.Page.parameters.map { name in
                Self.parameter(
                    name, "a part of the rows; the header Link names the next one",
                    ["type": "integer", "minimum": .number(0)])
            }
        }
        if !isDry {
            parameters.append(
                Self.parameter(
                    APICall.output.name, "the format of the answer",
                    ["type": "string", "enum": .texts(APICall.output.values)]))
        }
        let get = operation(
            command, isDry ? "try-" : "", parameters, statuses: [200, 400, 404, 409, 503],
            isRequest: isDry)
        return .init(name: prefix + Self.address(command), value: ["get": get])
    }

    /// Options that matter only if a request is sent.
    private static let sendingOptions: Set<String> = [
        "dry-run", "no-wait", "timeout", "id", "valid-for",
    ]

    private func change(_ command: Command) -> ResultValue.Member {
        let properties = command.parameters.map { option in
            ResultValue.Member(name: option.name, value: Self.schema(option))
        }
        let body: ResultValue = [
            "content": [
                "application/json": [
                    "schema": [
                        "type": "object", "properties": .object(properties),
                        "additionalProperties": .flag(false),
                    ]
                ]
            ]
        ]
        let post = operation(
            command, "", command.arguments.map { Self.parameter($0) },
            statuses: [200, 202, 400, 401, 403, 404, 409, 413, 415, 503], isRequest: true,
            body: body)
        return .init(name: Self.address(command), value: ["post": post])
    }

    private func operation(
        _ command: Command, _ prefix: String, _ parameters: [ResultValue], statuses: [Int],
        isRequest: Bool, body: ResultValue? = nil
    ) -> ResultValue {
        var result = command.shape?.schema ?? [:]
        if command.layout == nil { result = ["type": "array", "items": result] }
        let all = Set(statuses + (servesLog ? [401, 403, 429] : [])).sorted()
        let responses = all.map { status -> ResultValue.Member in
            let problem: ResultValue = ["$ref": "#/components/schemas/problem"]
            var content: [ResultValue.Member] = []
            // A rejected request has a result, too.
            if status < 300 || (isRequest && [404, 409].contains(status)) {
                content.append(.init(name: "application/json", value: ["schema": result]))
            }
            if status < 300, !isRequest {
                content.append(.init(name: "text/csv", value: ["schema": ["type": "string"]]))
            }
            if status >= 300 {
                content.append(.init(name: "application/problem+json", value: ["schema": problem]))
            }
            return .init(
                name: "\(status)",
                value: ["description": .text(Self.meaning(status)), "content": .object(content)])
        }
        return [
            "operationId": .text(prefix + command.name),
            "summary": .text(command.summary), "parameters": .array(parameters),
            "responses": .object(responses), "requestBody": body,
            "security": body.map { _ in .array([["token": .array([])]]) },
        ]
    }

    private var targets: ResultValue.Member {
        let parameters = [
            Self.parameter("cluster", "the name of the list", ["type": "string"]),
            Self.parameter(
                "where", "only the members with this label: KEY=VALUE", ["type": "string"]),
            Self.parameter("allow-empty", "an empty list is no error", ["type": "boolean"]),
        ]
        return .init(
            name: "/targets",
            value: [
                "get": [
                    "operationId": "targets",
                    "summary": "the ready members of a list, for http_sd of Prometheus",
                    "parameters": .array(parameters),
                    "responses": [
                        "200": [
                            "description": "the targets", "content": ["application/json": [:]],
                        ],
                        "default": [
                            "description": "there are no targets, or the request is wrong",
                            "content": [
                                "application/problem+json": [
                                    "schema": ["$ref": "#/components/schemas/problem"]
                                ]
                            ],
                        ],
                    ],
                ]
            ])
    }

    private var events: ResultValue.Member {
        .init(
            name: "/events",
            value: [
                "get": [
                    "operationId": "events",
                    "summary": "decisions as they are made, as server-sent events",
                    "description": .text(
                        "Each event is one decision: an array of the rows of /log. A client that "
                            + "sends Last-Event-ID gets what it has missed. After an event \"reset\" "
                            + "it must read everything anew."),
                    "parameters": .array([Self.parameter("cluster", nil, ["type": "string"])]),
                    "responses": [
                        "200": ["description": "the stream", "content": ["text/event-stream": [:]]]
                    ],
                ]
            ])
    }

    // MARK: Parts

    private static func address(_ command: Command) -> String {
        (["/" + command.name] + command.arguments.map { "{\($0.name)}" })
            .joined(separator: "/")
    }

    private static func parameter(_ argument: CommandArgument) -> ResultValue {
        parameter(argument.name, argument.summary, schema(argument.kind), isInPath: true)
    }

    static func parameter(
        _ name: String, _ summary: String?, _ schema: ResultValue, isInPath: Bool = false
    ) -> ResultValue {
        [
            "name": .text(name), "in": .text(isInPath ? "path" : "query"),
            "required": isInPath ? .flag(true) : nil, "description": summary.map { .text($0) },
            "schema": schema,
        ]
    }

    private static func schema(_ option: CommandOption) -> ResultValue {
        if option.isFlag { return ["type": "boolean"] }
        let one = schema(option.kind)
        return option.repeats ? ["type": "array", "items": one] : one
    }

    private static func schema(_ kind: ValueKind) -> ResultValue {
        switch kind {
        case .word(let words): ["type": "string", "enum": .texts(words)]
        case .number(let range):
            [
                "type": "integer", "minimum": .number(range.lowerBound),
                "maximum": .number(min(range.upperBound, 1 << 53)),
            ]
        case .duration: ["type": "string", "pattern": "^[0-9]{1,6}(ms|s|m|h)$"]
        case .verbatim: ["type": "string"]
        case .text, .numbers, .time, .file, .directory, .pair, .listed:
            ["type": "string", "minLength": .number(1)]
        }
    }

    private static let problem: ResultValue = [
        "type": "object",
        "properties": [
            "title": ["type": "string"], "status": ["type": "integer"],
            "detail": ["type": "string"], "advice": ["type": "string"],
        ],
        "required": .texts(["title", "status", "detail"]),
    ]

    static func meaning(_ status: Int) -> String {
        switch status {
        case 200: "the result"
        case 202: "sent; the outcome is still to come"
        case 400: "a parameter is wrong"
        case 401: "a token is missing or not known"
        case 403: "not permitted"
        case 404: "no cluster, node, group or record of that name"
        case 409: "refused: the cluster's state does not allow it"
        case 413: "the body is too long"
        case 415: "the body is no JSON"
        case 429: "the credential has too many requests or connections"
        default: "the log does not answer, or too many clients ask"
        }
    }
}
