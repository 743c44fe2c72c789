/// One listener of a controller, with the address that it advertises.
struct KraftEndpoint: Hashable, Sendable {
    /// The name of the listener, in capitals.
    var listener: String
    var address: KafkaAddress
}

extension KraftEndpoint {
    /// Nil if no server can have the address.
    init?(reading part: inout AnswerBytes) throws(KafkaProblem) {
        let (name, host) = (try part.text() ?? "", try part.text() ?? "")
        let port: UInt16 = try part.number()
        try part.end()
        guard let address = KafkaAddress(host: host, port: Int32(port)) else { return nil }
        self.init(listener: name.uppercased(), address: address)
    }
}
