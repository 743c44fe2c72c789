package import MusterFormat
package import MusterLog
package import MusterValues

/// Reads the records of the input topics for a `StateMachine`. What it rejects goes to quarantine.
///
/// The same types of message serve several kinds of cluster, so this is no part of one state machine.
package protocol InputDecoder: SendableMetatype {
    associatedtype Machine: StateMachine

    /// Each manager has one decoder.
    init()

    /// Reads a fact or a request; nil if the record is only evidence.
    ///
    /// - Returns: with the input, its cluster, and the input as a structured CloudEvent.
    func input(_ batch: RecordBatch, _ index: Int) throws(JSONReadError)
        -> (input: Machine.Input, cluster: ClusterID, event: [UInt8])?

    /// Whether the cluster can have an objection to the input when its turn comes.
    func mayObject(to input: Machine.Input, in state: Machine.State) -> Bool

    /// Why the input belongs to another kind of cluster; nil if the cluster takes it.
    func objection(to input: Machine.Input, in state: Machine.State) -> JSONReadError?

    /// Reads a heartbeat or a report.
    ///
    /// - Parameter state: gives the state of a cluster; nil if it has none.
    func signal(_ batch: RecordBatch, _ index: Int, state: (ClusterID) -> Machine.State?)
        throws(JSONReadError)
        -> (signal: Machine.Signal, cluster: ClusterID)
}
