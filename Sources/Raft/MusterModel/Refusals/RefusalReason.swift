/// One reason for a refusal: its values, its sentence, the membership rule behind it, and the option
/// that sets it aside.
///
/// A refusal is stored as a code with lists of nodes and numbers. Only the reason knows their order:
/// it takes typed values, and hands them to its sentence and to rules. Files named Refusal+… define the reasons.
package final class RefusalReason<each Value: RefusalValue>: Sendable {
    private let code: Refusal.Code
    private let text: String
    /// The rule behind it; nil if the sentence needs no explanation.
    package let rule: MembershipRule?
    /// The option of a request that sets it aside; nil: none.
    package let override: Request.Override?
    private let words: @Sendable (Refusal.Place, repeat each Value) -> String

    /// - Parameters:
    ///   - text: tells the reasons with the same code apart.
    ///   - override: the option of a request that sets the reason aside; nil: none.
    init(
        _ code: Refusal.Code, text: String = "", _ rule: MembershipRule? = nil,
        override: Request.Override? = nil,
        _ words: @escaping @Sendable (Refusal.Place, repeat each Value) -> String
    ) {
        self.code = code
        self.text = text
        self.rule = rule
        self.override = override
        self.words = words
    }

    /// A refusal for this reason.
    package func callAsFunction(
        in group: GroupID? = nil, _ values: repeat each Value
    ) -> Refusal {
        var refusal = Refusal(code, group: group, text: text)
        repeat (each values).write(to: &refusal)
        return refusal
    }

    /// Whether the refusal has this reason, and no other one with the same code.
    package func isReason(of refusal: Refusal?) -> Bool { refusal?.reason === self }

    /// The values of the refusal; nil if it has another reason.
    package func values(of refusal: Refusal) -> (repeat each Value)? {
        guard isReason(of: refusal) else { return nil }
        var values = RefusalValues(refusal)
        return (repeat (each Value)(reading: &values))
    }
}

extension RefusalReason: AnyRefusalReason {
    func sentence(of refusal: Refusal) -> String {
        var values = RefusalValues(refusal)
        return words(Refusal.Place(group: refusal.group), repeat (each Value)(reading: &values))
    }
}

/// A reason with values of any types.
protocol AnyRefusalReason: AnyObject, Sendable {
    /// The rule behind it; nil if the sentence needs no explanation.
    var rule: MembershipRule? { get }
    /// The option of a request that sets it aside; nil: none.
    var override: Request.Override? { get }

    /// The sentence with the values of a refusal. Journals of other versions may contain fewer.
    func sentence(of refusal: Refusal) -> String
}

/// A rule of docs/raft/reference/rules.md in one sentence.
package struct MembershipRule: Sendable {
    /// Its number in that page.
    package let number: String
    /// What it says, without the values of a policy.
    package let sentence: String
    /// The value of the policy that matters most; nil: none.
    package let setting: (any PartialKeyPath<Policy> & Sendable)?

    init(
        _ number: String, _ sentence: String,
        _ setting: (any PartialKeyPath<Policy> & Sendable)? = nil
    ) {
        self.number = number
        self.sentence = sentence
        self.setting = setting
    }
}

extension Refusal {
    /// The group of a refusal in its sentence.
    package struct Place: CustomStringConvertible, Sendable {
        let group: GroupID?

        /// Its name in a sentence.
        package var description: String { group?.text ?? "the cluster" }
    }
}
