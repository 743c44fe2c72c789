import MusterFormat
import MusterValues

/// A journal record that takes the further decisions of a cluster's turn. It is sent at the end of the turn
/// at the latest, so it holds what has already arrived, and waits for nothing.
struct OpenRecord<Decision: ManagedDecision> {
    /// The token of its append.
    let token: UInt64
    private(set) var envelope: JournalEnvelope
    private(set) var decisions: [Decision] = []
    private(set) var entries: [UInt8] = []

    /// With these limits, a record costs little besides its decisions, and fits the default limits of Kafka.
    private static var decisionsMax: Int { 512 }
    private static var bytesMax: Int { 256 << 10 }

    /// - Parameter envelope: that of its first decision.
    init(token: UInt64, _ envelope: JournalEnvelope) {
        self.token = token
        self.envelope = envelope
    }

    /// - Parameter limit: the most bytes that any entries may have.
    func hasRoom(for entry: [UInt8], limit: Int) -> Bool {
        decisions.count < Self.decisionsMax
            && entries.count + entry.count < min(limit, Self.bytesMax)
    }

    mutating func add(_ decision: Decision, entry: [UInt8], number: SequenceNumber) {
        if !decisions.isEmpty { entries.append(UInt8(ascii: ",")) }
        entries += entry
        decisions.append(decision)
        envelope.lastOfBatch = number
    }
}
