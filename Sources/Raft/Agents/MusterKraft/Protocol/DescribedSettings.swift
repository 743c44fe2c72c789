/// The answer to `describeConfigs` for one server or topic.
struct DescribedSettings {
    var code: Int16
    var message: String
    var name: String
    /// The values that are in effect, wherever they were set.
    var values: [String: String]

    /// What has settings.
    enum Resource: Int8 {
        case topic = 2
        case server = 4
    }

    init(reading part: inout AnswerBytes) throws(KafkaProblem) {
        code = try part.number()
        message = try part.text() ?? ""
        let _: Int8 = try part.number()
        name = try part.text() ?? ""
        let entries = try part.list { entry throws(KafkaProblem) -> (String, String) in
            let found = (try entry.text() ?? "", try entry.text() ?? "")
            // Whether it is read-only, its source, and whether it is secret.
            for _ in 0..<3 { let _: Int8 = try entry.number() }
            let _: [Bool] = try entry.list { synonym throws(KafkaProblem) in
                for _ in 0..<2 { _ = try synonym.text() }
                let _: Int8 = try synonym.number()
                try synonym.end()
                return true
            }
            let _: Int8 = try entry.number()
            _ = try entry.text()
            try entry.end()
            return found
        }
        try part.end()
        values = Dictionary(entries) { first, _ in first }
    }
}

extension KafkaConnection {
    /// Asks for some settings of servers or topics with these names.
    func settings(
        _ keys: [String], of resource: DescribedSettings.Resource, named names: [String]
    ) throws(KafkaProblem) -> [DescribedSettings] {
        var answer = try call(.describeConfigs) { request in
            request.length(names.count)
            for name in names {
                request.number(resource.rawValue)
                request.text(name)
                request.length(keys.count)
                for key in keys { request.text(key) }
                request.end()
            }
            // Neither synonyms nor descriptions.
            for _ in 0..<2 { request.bool(false) }
            request.end()
        }
        let _: Int32 = try answer.number()
        return try answer.list(DescribedSettings.init(reading:))
    }
}
