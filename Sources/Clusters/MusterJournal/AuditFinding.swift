package import MusterModel
internal import MusterWire

/// A finding of a journal audit, with its position.
package struct AuditFinding: Hashable, Sendable {
    /// What is wrong.
    package enum Kind: String, CaseIterable, Sendable {
        /// A partition has no header, or one that cannot be read.
        case header
        /// The bytes of a record are not those that the next record refers to.
        case changed
        /// A record of the chain is missing.
        case missing
        /// A record is stored before the one that it extends.
        case reordered
        /// The last records extend one that does not exist. Its append failed and no manager has
        /// continued, or the end of the journal was changed.
        case openEnd
        /// A record is stored twice. The second copy is void and has no effect.
        case repeated
        /// A record is in a partition that does not belong to its cluster.
        case misplaced
        /// An accepted record cannot be read by this version, or an export ends inside a record.
        case unreadable
        /// Deciding the input again gives another result.
        case decidedOtherwise
        /// The time, the considered inputs or the requester of a record contradict its chain.
        case contradictory
        /// The record is not the one whose hash was noted elsewhere.
        case unexpected
        /// The hash of a record was noted elsewhere, and the partition of its cluster was not read.
        case unread
        /// The input differs from the one in the input topic.
        case inputDiffers
        /// The input that was decided is not in the input topic.
        case inputMissing
        /// An input has no record although it would have led to a decision.
        case inputSkipped
        /// Inputs are younger than their decisions, as in the copy of a mirror.
        case inputsCopied
        /// A manager has recorded that the journal had lost its newest records.
        case recordsLost
    }

    /// What a finding means for the history, from the least to the worst.
    package enum Weight: Comparable, Sendable {
        /// The history can be relied on.
        case note
        /// Either an earlier version had other rules, or a forger has named that version.
        case earlierRules
        /// Decisions are missing or may be, and nothing proves that somebody has removed them.
        case gap
        /// The journal was changed.
        case fault
    }

    /// What only an auditor can tell from a forgery.
    package enum Concession: CaseIterable, Sendable {
        /// The journal lacks a head that an earlier audit has seen, as after a restore.
        case newHistory
        case losses
        case earlierRules
    }

    /// The concession that covers a finding, and the hash by which a later audit knows the finding again.
    package struct Acceptable: Hashable, Sendable {
        package let concession: Concession
        package let hash: Hash
    }

    package var kind: Kind
    /// Where it is; nil if the record does not exist.
    package var position: Position?
    package var cluster: ClusterID?
    package var sequence: SequenceNumber?
    /// The finding as a sentence. Names are quoted without escaping.
    package var sentence: String
    /// The recorded decision.
    package var recorded: [Event] = []
    /// The result of deciding again.
    package var decided: [Event] = []
    /// Who wrote the record, if it can be read.
    package var manager: ManagerIdentity?

    /// What it means for the history, unless an auditor accepts it.
    package var weight: Weight
    /// How an auditor can accept it; nil if nobody can.
    package var acceptable: Acceptable?
    package var isAccepted = false

    /// Whether the history can be relied on nevertheless.
    package var isHarmless: Bool { weight == .note || isAccepted }

    package init(
        _ kind: Kind, _ position: Position?, _ cluster: ClusterID?, _ sequence: SequenceNumber?,
        _ sentence: String
    ) {
        self.kind = kind
        self.position = position
        self.cluster = cluster
        self.sequence = sequence
        self.sentence = sentence
        weight =
            switch kind {
            case .repeated, .inputsCopied: .note
            case .openEnd, .unread, .recordsLost: .gap
            case .header, .changed, .missing, .reordered, .misplaced, .unreadable,
                .decidedOtherwise, .contradictory, .unexpected, .inputDiffers, .inputMissing,
                .inputSkipped:
                .fault
            }
    }
}

extension AuditFinding {
    /// The same finding if the rules of an earlier version may explain it.
    func underEarlierRules(knownBy hash: Hash) -> Self {
        var finding = self
        finding.weight = .earlierRules
        finding.acceptable = Acceptable(concession: .earlierRules, hash: hash)
        return finding
    }

    /// The finding about the first input of a partition that is younger than its decision.
    static func copy(at position: Position?, _ cluster: ClusterID?, _ sequence: SequenceNumber?)
        -> Self
    {
        AuditFinding(
            .inputsCopied, position, cluster, sequence,
            "this input was written after the decision that answers it: the topic is a copy or was "
                + "created again, so such inputs prove nothing")
    }
}

/// Why a record of the journal is void.
package enum VoidKind: String, CaseIterable, Sendable {
    /// Another record was accepted in its place, or in that of an earlier record.
    case lostRace
    /// An exact copy of an earlier record.
    case repeated
    /// It extends a record that does not exist, because an earlier append failed.
    case orphan
    /// Its cluster belongs to another partition, or has no first record.
    case homeless
    /// A second header that differs from the first.
    case header
    /// Not a journal record, or empty.
    case noRecord
}
