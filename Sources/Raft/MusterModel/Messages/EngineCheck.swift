/// What the engine's own check says about the stop of a server (rule 4.11).
package struct EngineCheck: Hashable, Sendable {
    package var result: Result
    /// What the stop would do. It is empty if the engine has no objection.
    package var harms: [Harm] = []
    /// The reason for any other result than `answered`, as a sentence without a full stop.
    package var detail = ""

    /// Whether the engine has answered.
    package enum Result: String, CaseIterable, Hashable, Sendable {
        /// The engine has looked, and `harms` is all that it has found.
        case answered
        /// The engine forbids the stop without naming groups, or its check has failed.
        case refused
        /// There is no check, or the server is down or cut off. Muster's proof decides alone.
        case unavailable
    }

    private init(_ result: Result, harms: [Harm] = [], detail: String = "") {
        self.result = result
        self.harms = harms
        self.detail = detail.cutOutsideCommands(toBytes: 2000)
    }

    /// The engine has looked. Without harms, it agrees.
    package static func answered(_ harms: [Harm] = []) -> EngineCheck {
        EngineCheck(.answered, harms: Array(harms.merged.prefix(16)))
    }

    /// The server runs, and its engine says no or gives no usable answer. Nothing overrides this.
    package static func refused(_ reason: String) -> EngineCheck {
        EngineCheck(.refused, detail: reason)
    }

    /// The engine cannot be asked, because the server is down or cut off from the others.
    package static func unavailable(_ reason: String) -> EngineCheck {
        EngineCheck(.unavailable, detail: reason)
    }

    /// The answer of an engine, an agent or a service that has no check.
    package static let notOffered = unavailable("the engine offers no check of its own")

    /// Why the stop must not happen; nil if the engine agrees, or the request accepts all harms.
    package func veto(accepting risks: AcceptedRisks) -> String? {
        switch result {
        case .answered: harms.allSatisfy(risks.covers) ? nil : harms.sentence
        case .refused: detail
        case .unavailable: nil
        }
    }
}
