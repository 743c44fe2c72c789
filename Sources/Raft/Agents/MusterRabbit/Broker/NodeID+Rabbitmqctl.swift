internal import MusterModel

extension NodeID {
    /// The beginning of a command for the broker with this name.
    var rabbitmqctl: String { command("rabbitmqctl") }

    /// The beginning of a command of one of RabbitMQ's tools for the broker with this name.
    func command(_ tool: String) -> String {
        let hasLongName = text.drop { $0 != "@" }.contains(where: ".:".contains)
        return "\(tool)\(hasLongName ? " --longnames" : "") -n \(text)"
    }
}
