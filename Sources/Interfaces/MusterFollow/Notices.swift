package import MusterRuntime

/// Says each condition once, when it begins.
package struct Notices: Sendable {
    private let say: @Sendable (EscapedText) -> Void
    private var present: Set<EscapedText> = []

    package init(_ say: @escaping @Sendable (EscapedText) -> Void) { self.say = say }

    /// - Parameters:
    ///   - conditions: all that hold now.
    ///   - end: what to say if the last one has ended.
    package mutating func update(_ conditions: [EscapedText], end: EscapedText? = nil) {
        for condition in conditions where !present.contains(condition) { say(condition) }
        if let end, conditions.isEmpty, !present.isEmpty { say(end) }
        present = Set(conditions)
    }
}
