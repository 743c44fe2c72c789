import MusterCommandLine
import MusterLog
import MusterLogChoice
import MusterModel
import MusterRuntime
import MusterViews
import MusterWire

enum QuarantineCommands {
    static let command = Command(
        "quarantine", "list and show inputs that could not be read", commands: [list, show])

    private static let list = Command(
        "list", "list the inputs that could not be read",
        examples: [
            .init("quarantine list --since 1h", "list the inputs of the last hour"),
            .init("quarantine list -o name", "list only the ids"),
        ],
        options: [CommandOption("since", value: "TIME", .time, "list only inputs since this time")],
        exitCodes: [.notPermitted],
        result: .list(
            "records", of: QuarantinedInput.self, "the inputs, oldest first", name: "id",
            empty: "the quarantine is empty")
    ) { call in
        try await call.withLog(for: .read) { log in
            try call.show(
                list: try await QuarantinedInput.all(in: log, since: call.timestamp("since")))
        }
        return .ok
    }

    private static let show = Command(
        "show", "show an input that could not be read, with its content",
        examples: [.init("quarantine show events/0/17", "show the input with this id")],
        arguments: [
            CommandArgument(
                "INPUT", .listed(by: ["quarantine", "list"]),
                "the id of the input: TOPIC/PARTITION/OFFSET")
        ],
        exitCodes: [.notFound, .notPermitted], result: .page(QuarantinePage.self, name: "id")
    ) { call in
        let id = call.argument("INPUT") ?? ""
        try await call.withLog(for: .read) { log in
            guard let found = try await QuarantinedInput.all(in: log).last(where: { $0.id == id })
            else {
                throw CommandError(
                    .notFound, "no input in quarantine has the id \"\(id)\"",
                    advice: "`muster quarantine list` lists the inputs")
            }
            try call.show(QuarantinePage(input: found))
        }
        return .ok
    }
}

private struct QuarantinePage: ResultObject {
    let input: QuarantinedInput

    static let form = ResultForm<QuarantinePage>(
        QuarantinedInput.form.members(isWide: true) { $0.input } + [
            .init("key", "the key as text; invalid bytes are replaced") {
                $0.input.record.key.map { String(decoding: $0, as: UTF8.self) }
            },
            .init("headers", "the headers of the input", .table(nil)) { $0.input.record.headers },
            .init("text", "the value, if it is text", title: "value") {
                $0.input.record.value.flatMap { String(validating: $0, as: UTF8.self) }
            },
            .init("base64", "the bytes of the value", .wide) {
                $0.input.record.value.map { Base64.text(of: $0) }
            },
        ])
}

extension Header: ResultObject {
    static let form = ResultForm<Header>([
        .init("name", "the name of the header", title: "header") {
            String(decoding: $0.name, as: UTF8.self)
        },
        .init("value", "the value of the header as text") {
            $0.value.map { String(decoding: $0, as: UTF8.self) }
        },
    ])
}
