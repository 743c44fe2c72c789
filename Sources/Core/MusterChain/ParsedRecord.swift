package import MusterFormat
internal import MusterLog
internal import MusterValues

/// A readable record of the journal, with the part of its reading that needs no state. That is most of it,
/// and any thread can do it. Only the chain shows whether the record counts.
package struct ParsedRecord<State: ClusterFold>: Sendable {
    let envelope: JournalEnvelope
    let hash: Hash
    package let decisions: [State.Decision]

    /// Nil if the decisions cannot be read.
    package init?(
        _ value: UnsafeRawBufferPointer, _ envelope: JournalEnvelope, _ json: JSONReader,
        _ decoding: Decoding
    ) {
        // `ChainReader` meets the error again if the record counts.
        guard let decisions = try? State.decisions(in: value, envelope, json, decoding) else {
            return nil
        }
        self.envelope = envelope
        self.decisions = decisions
        hash = SHA256.hash(of: value)
    }
}
