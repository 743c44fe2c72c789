import MusterFormat
package import MusterLog
import MusterValues

/// Facts and requests, with the part of their reading that needs no state. Any thread can do it.
package struct DecodedInputs<Decoder: InputDecoder>: Sendable {
    /// Nil for a record that is only evidence.
    typealias Record = Result<
        (input: Decoder.Machine.Input, cluster: ClusterID, event: [UInt8])?, JSONReadError
    >

    /// In the order of the batch.
    let records: [Record]

    package init(_ batch: RecordBatch, _ decoder: Decoder) {
        records = batch.indices.map { index in
            Result { () throws(JSONReadError) in try decoder.input(batch, index) }
        }
    }
}
