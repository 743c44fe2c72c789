import MusterModel

/// The action of a waiting request. It keeps an old type, so that stored decisions and states keep their bytes.
///
/// Of the old types, only requests for a hold or a permit could wait.
struct WaitingAction: WireForm {
    var action: Request.Action
    var oldType: String?

    static var zero: Self { Self(.zero, oldType: nil) }

    init(_ action: Request.Action, oldType: String?) {
        self.action = action
        self.oldType = oldType
    }

    init(reading value: JSONValue) throws(JSONReadError) {
        var object = try value.object()
        let type = try object.required("type").string()
        self.init(
            try Request.Action(reading: value), oldType: OldRequestType(rawValue: type)?.rawValue)
    }

    mutating func write(to writer: inout JSONWriter) {
        switch (oldType, action.unnamed) {
        case (let type?, .hold(let node, let lasting)):
            write(type, "hold", node, lasting, to: &writer)
        case (let type?, .permit(let node, let lasting)):
            write(type, "permit", node, lasting, to: &writer)
        default: action.write(to: &writer)
        }
    }

    private func write(
        _ type: String, _ operation: StaticString, _ node: NodeID, _ lasting: Duration,
        to writer: inout JSONWriter
    ) {
        var (type, node, name, lasting) = (type, node, action.givenName, lasting)
        writer.object { field in
            field("type", &type, "")
            field(&node)
            if OldRequestType(rawValue: type) == .claim {
                field.constant("operation", operation, "")
            }
            field("name", &name, "")
            field("lasting", &lasting, "")
        }
    }

    static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        shapes.describe(Request.Action.self)
    }
}
