package import MusterJournal
package import MusterLog
import MusterManagerCore
package import MusterModel
package import MusterWire

/// Reads the input topics of a log that can have lists and Raft clusters.
package struct ClusterInputs: InputDecoder {
    /// Runs the rules of either kind.
    package typealias Machine = AnyMachine

    private let reader = InputReader()

    package init() {}

    package func input(_ batch: RecordBatch, _ index: Int) throws(JSONReadError)
        -> (input: AnyMachine.Message, cluster: ClusterID, event: [UInt8])?
    {
        let (record, incoming) = (batch[index], try reader.read(batch, index))
        guard
            let input = incoming.input(
                at: Position(batch.partition, record.offset), appended: record.appended)
        else { return nil }
        let event = record.value.map { incoming.event.structuredForm(value: $0) } ?? []
        return (
            AnyMachine.Message(input: input, objectionOfRaft: incoming.objectionOfRaft),
            input.cluster, event
        )
    }

    package func mayObject(to message: AnyMachine.Message, in cluster: AnyCluster) -> Bool {
        message.objectionOfRaft != nil && cluster.list == nil
    }

    package func objection(to message: AnyMachine.Message, in cluster: AnyCluster) -> JSONReadError?
    {
        mayObject(to: message, in: cluster) && !cluster.isKindOpen
            ? message.objectionOfRaft?.error : nil
    }

    package func signal(_ batch: RecordBatch, _ index: Int, state: (ClusterID) -> AnyCluster?)
        throws(JSONReadError)
        -> (signal: InputMessage.Content, cluster: ClusterID)
    {
        let message =
            if let known = reader.signOfLife(batch, index) { known } else {
                try reader.read(batch, index).message
            }
        if message.needsMemberList, let cluster = state(message.cluster), cluster.list == nil,
            !cluster.isKindOpen,
            let objection = try reader.read(batch, index).objectionOfRaft
        {
            throw objection.error
        }
        return (message.content, message.cluster)
    }
}
