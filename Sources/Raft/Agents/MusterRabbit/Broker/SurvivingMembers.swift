/// The members of quorum queues on a broker whose RabbitMQ or Mnesia has ended.
struct SurvivingMembers: Sendable {
    /// As `BrokerSight` has it.
    let disk: String?
    let records: DiskRecords
    let queues: [BrokerSight.Queue]

    /// The result of `surviving_members`; nil if the broker is connected to no working one.
    init?(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        if term == .atom("no_working_broker") { return nil }
        let fields = try term.fields(3)
        disk = fields[0].isUndefined ? nil : try fields[0].string()
        records = try DiskRecords(fields[1])
        queues = try fields[2].elements().map(BrokerSight.Queue.init)
    }
}
