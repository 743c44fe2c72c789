internal import MusterModel

extension NodeID {
    /// The beginning of a command for the broker with this name.
    var rabbitmqctl: String {
        let hasLongName = text.drop { $0 != "@" }.contains(where: ".:".contains)
        return "rabbitmqctl\(hasLongName ? " --longnames" : "") -n \(text)"
    }
}
