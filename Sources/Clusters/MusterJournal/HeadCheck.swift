internal import MusterLog
internal import MusterModel
internal import MusterWire

/// Checks that the chains have the heads that were noted outside of the log.
struct HeadCheck {
    typealias Expectation = JournalAudit.Expectation

    /// Those that no decision was compared with yet.
    private var open: [ClusterID: [SequenceNumber: [Expectation]]] = [:]

    init(_ expectations: [Expectation]) {
        for each in expectations {
            open[each.cluster, default: [:]][each.head.sequence, default: []].append(each)
        }
    }

    /// Takes the head after the next accepted decision.
    mutating func compare(_ head: Head, of cluster: ClusterID, at position: Position)
        -> [AuditFinding]
    {
        guard let wanted = open[cluster]?.removeValue(forKey: head.sequence) else { return [] }
        return wanted.filter { $0.head.hash != head.hash }.map { each in
            let noted = each.isRemembered ? "an earlier audit has seen" : "noted was"
            return Self.unexpected(
                each, at: position,
                "decision \(head.sequence) has the hash \(head.hash), \(noted) \(each.head.hash)")
        }
    }

    /// The heads that no chain has reached, by cluster and number.
    var unreached: [Expectation] {
        open.values.flatMap { $0.values.joined() }.sorted {
            ($0.cluster, $0.head.sequence) < ($1.cluster, $1.head.sequence)
        }
    }

    /// The finding about a head beyond the end of its chain.
    static func beyond(_ expectation: Expectation, end: SequenceNumber, isBroken: Bool)
        -> AuditFinding
    {
        let noted = expectation.isRemembered ? "an earlier audit has seen" : "the stored head is"
        let cause = isBroken ? "it is broken there" : "its end was cut off"
        return unexpected(
            expectation, at: nil,
            "\(noted) decision \(expectation.head.sequence), but the chain ends at \(end): \(cause)"
        )
    }

    /// The finding about a head whose partition was not read.
    static func unread(_ expectation: Expectation) -> AuditFinding {
        let sequence = expectation.head.sequence
        return AuditFinding(
            .unread, nil, expectation.cluster, sequence,
            "the stored head, decision \(sequence), is not checked: the partition of its cluster "
                + "was not read")
    }

    private static func unexpected(
        _ expectation: Expectation, at position: Position?, _ sentence: String
    ) -> AuditFinding {
        var finding = AuditFinding(
            .unexpected, position, expectation.cluster, expectation.head.sequence, sentence)
        if expectation.isRemembered {
            finding.acceptable = .init(concession: .newHistory, hash: expectation.head.hash)
        }
        return finding
    }
}
