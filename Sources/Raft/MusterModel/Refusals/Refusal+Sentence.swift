// The sentence of a refusal (rule 7.5). The output escapes the names.

extension Refusal {
    /// The refusal as a sentence without a full stop.
    package var sentence: String {
        reason.sentence(of: self) + (said.map { "; the agent said: \($0)" } ?? "")
            + (besides.map { "; besides, \($0)" } ?? "")
    }

    /// The same after its code, by which the manual and `muster help` know it.
    package var sentenceWithCode: String { "\(code.rawValue): \(sentence)" }

    /// The rule behind the refusal; nil if the sentence needs no explanation.
    package var rule: MembershipRule? { reason.rule }

    /// The option of a request that sets the refusal aside; nil if there is none.
    package var override: Request.Override? { reason.override }

    // MARK: Words

    static func list(_ nodes: [NodeID]) -> String { nodes.map(\.text).joined(separator: " ") }

    static func among(_ nodes: [NodeID]) -> String { nodes.isEmpty ? "" : " (\(list(nodes)))" }

    static func length(_ duration: Duration) -> String {
        length(milliseconds: duration.milliseconds)
    }

    /// The two largest units of a duration: `6 m 10 s`, `1.2 s`, `250 ms`.
    static func length(milliseconds: Int64) -> String {
        if milliseconds < 1000 { return "\(milliseconds) ms" }
        if milliseconds < 10_000 {
            let tenths = milliseconds / 100
            return tenths % 10 == 0 ? "\(tenths / 10) s" : "\(tenths / 10).\(tenths % 10) s"
        }
        let seconds = milliseconds / 1000
        if seconds < 60 { return "\(seconds) s" }
        let (large, small, names) =
            seconds < 3600
            ? (seconds / 60, seconds % 60, ("m", "s"))
            : (seconds / 3600, seconds / 60 % 60, ("h", "m"))
        return small == 0 ? "\(large) \(names.0)" : "\(large) \(names.0) \(small) \(names.1)"
    }

    /// The time of day. The date is not needed, because a hold or a pause ends within a day.
    static func clock(_ moment: Timestamp) -> String {
        let second = moment.milliseconds / 1000 % 86_400
        return [second / 3600, second / 60 % 60, second % 60]
            .map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":") + " UTC"
    }

    /// The end of a hold or a pause. Journals of version 0.1 contain the remaining time instead, at
    /// most one day.
    static func until(_ end: Timestamp?) -> String {
        guard let end else { return "" }
        return end.milliseconds <= Claim.lengthMax.milliseconds
            ? " for another \(length(milliseconds: max(0, end.milliseconds)))"
            : " until \(clock(end))"
    }

    /// `n3 is being removed (since 14:02:05 UTC, requested by ann)`. Journals of version 0.1 contain
    /// only the kind of the change.
    ///
    /// - Parameters:
    ///   - nodes: the node and, if the change is of another one, that node.
    ///   - change: the kind of the change and who requested it.
    static func underWay(
        _ nodes: [NodeID], _ change: String, since began: Timestamp?, for age: Duration?
    ) -> String {
        let words = change.split(separator: " ", maxSplits: 1).map(String.init)
        let sentence =
            (nodes.first?.text ?? "the node") + " "
            + underWay(words.first ?? "", nodes.dropFirst().first)
        guard let began, let age else { return sentence }
        let time = age < .seconds(86_400) ? "since " + clock(began) : "for " + length(age)
        return "\(sentence) (\(time)" + (words.count > 1 ? ", requested by \(words[1]))" : ")")
    }

    private static func underWay(_ kind: String, _ owner: NodeID?) -> String {
        switch ChangeKind(rawValue: kind) {
        case .join: "is joining"
        case .remove: "is being removed"
        case .leave: "is leaving"
        case .promote: "is being promoted"
        case .demote: "is being demoted to learner"
        case .transfer: "is taking over a leadership"
        case .replace: owner.map { "is replacing " + $0.text } ?? "is being replaced"
        case nil: oldUnderWay(kind) ?? "is busy"
        }
    }
}

/// A size in the largest unit of which it has ten, or else in bytes: `12 GB`, `9500 MB`.
package func byteCount(_ bytes: UInt64) -> String {
    var (count, unit) = (bytes, "bytes")
    for larger in ["kB", "MB", "GB", "TB"] where count >= 10_000 {
        (count, unit) = (count / 1000, larger)
    }
    return "\(count) \(unit)"
}
