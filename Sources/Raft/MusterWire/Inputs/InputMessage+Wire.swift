internal import MusterModel

extension InputMessage {
    /// Reads the data of a message.
    init(
        _ type: MessageType, on topic: Topic, reading value: JSONValue
    ) throws(JSONReadError) {
        var object = try value.object()
        var zero: Content
        if let content = Content(zero: type, on: topic) {
            zero = content
            if let short = ShortForm(of: content), short.isForm(of: object) { zero = short.zero }
        } else if let old = OldRequestType(rawValue: type.name) {
            zero = .request(.zero(try old.zero(for: &object)))
        } else {
            throw value.invalid("messages of the type \(type.name) are no inputs")
        }
        self.init(.zero, zero)
        try visit(&object)
        try object.finish()
    }

    /// The data of the message as JSON.
    var json: [UInt8] {
        var fields = self
        return JSONWriter.document { $0.object { fields.visit(&$0) } }
    }

    /// Visits the fields of the data.
    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The cluster. Keys and headers do not determine it.")
        switch content {
        case .fact(var fact):
            try fact.visitCase(&field)
            field.set(&content, to: .fact(fact))
        case .request(var request):
            try request.visit(&field)
            field.set(&content, to: .request(request))
        case .heartbeat(var heartbeat):
            try heartbeat.visit(&field)
            field.set(&content, to: .heartbeat(heartbeat))
        case .report(var report):
            try report.visit(&field)
            field.set(&content, to: .report(report))
        }
    }
}

extension InputMessage.Content {
    /// The content with which reading starts; nil if the type is no input.
    init?(zero type: MessageType, on topic: Topic) {
        switch type {
        case .heartbeat: self = .heartbeat(.zero)
        case .groupObserved where topic == .heartbeats: self = .report(.zero)
        default:
            if let fact = Fact.cases.value(of: type.name) {
                self = .fact(fact)
            } else if let action = Request.Action.cases.value(of: type.name) {
                self = .request(.zero(action))
            } else {
                return nil
            }
        }
    }

    var type: MessageType {
        switch self {
        case .fact(let fact): MessageType(fact)
        case .request(let request): MessageType(request.action)
        case .heartbeat: .heartbeat
        case .report: .groupObserved
        }
    }
}
