import MusterModel

/// The part of the history that `muster members` is asked about.
enum MembersSpan {
    case present
    case moment(Timestamp)
    case decision(SequenceNumber, of: ClusterID)
    /// From one time to another; nil: no limit.
    case times(Timestamp?, Timestamp?)

    /// The latest time that the question names; nil if it names none.
    var latest: Timestamp? {
        switch self {
        case .present, .decision: nil
        case .moment(let time): time
        case .times(let since, let until): until ?? since
        }
    }

    /// A node is a member from the decision that begins its period, and no longer at the one that ends it.
    func overlaps(_ period: MembershipPeriod) -> Bool {
        let (start, end) = (period.start, period.end)
        switch self {
        case .present: return end == nil
        case .moment(let time): return start.at <= time && end.map { $0.at > time } ?? true
        case .decision(let number, let cluster):
            return period.cluster == cluster && start.sequence <= number
                && end.map { $0.sequence > number } ?? true
        case .times(let since, let until):
            if let until, start.at > until { return false }
            guard let since, let end else { return true }
            // A period can begin and end within the same millisecond.
            return end.at > since || start.at == since
        }
    }
}
