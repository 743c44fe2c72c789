import MusterCommandLine
import MusterWire

/// The command `schemas`: writes the schemas of the messages, for programs in other languages.
enum SchemasCommand {
    static let command = Command(
        "schemas", "write the schemas of all messages to a folder",
        discussion: """
            Writes one JSON Schema for the data of each message, types.json with the shared types, \
            and asyncapi.yaml with the topics. This program uses the same definitions to read and \
            write messages.
            """,
        examples: [.init("schemas schemas", "write the schemas to the folder schemas")],
        arguments: [CommandArgument("FOLDER", .directory, "the folder for the schemas")]
    ) { call in
        let folder = call.argument("FOLDER") ?? "."
        let topics = (name: "asyncapi.yaml", text: TopicsDocument.text)
        for document in MessageType.schemas + [topics] {
            try call.context.write(document.text, to: folder + "/" + document.name)
        }
        return .ok
    }
}
