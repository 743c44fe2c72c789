/// The registered controllers with their addresses, and who leads.
struct KraftControllers: Hashable, Sendable {
    var cluster: String
    /// The leader that the asked controller knows; nil: none.
    var leader: Int32?
    private var addresses: [Int32: KafkaAddress]

    init(reading answer: inout AnswerBytes) throws(KafkaProblem) {
        let _: Int32 = try answer.number()
        let code: Int16 = try answer.number()
        let message = try answer.text()
        if code == KafkaError.unsupportedVersion {
            throw .failed("it has not read the log of the controllers yet (\(message ?? ""))")
        }
        if code != KafkaError.none { throw KafkaError.problem(code, message) }
        let _: Int8 = try answer.number()
        cluster = try answer.text() ?? ""
        let known: Int32 = try answer.number()
        leader = known < 0 ? nil : known
        let list = try answer.list { entry throws(KafkaProblem) -> (Int32, KafkaAddress) in
            let id: Int32 = try entry.number()
            let host = try entry.text() ?? ""
            let port: Int32 = try entry.number()
            _ = try entry.text()
            try entry.end()
            guard let address = KafkaAddress(host: host, port: port) else {
                throw .failed("the controller \(id) has no valid address: \(host):\(port)")
            }
            return (id, address)
        }
        addresses = Dictionary(list) { first, _ in first }
    }

    /// The address of a controller's listener that has the name of the asked one; nil if it has not
    /// registered any.
    func address(of id: Int32) -> KafkaAddress? { addresses[id] }
}
