internal import MusterModel
internal import MusterRuntime

/// Collects the effects of one call of `AgentLoop.handle`, in order, and hands out the tokens by
/// which the driver reports their results. No token is handed out twice.
package struct AgentEffectBuffer: Sendable {
    private var effects: [AgentEffect] = []
    private var lastToken: UInt64
    /// The last line that was logged about each kind of problem.
    private var lastLines = SortedMap<String, String>()

    package init(lastToken: UInt64) { self.lastToken = lastToken }

    mutating func append(_ effect: AgentEffect) { effects.append(effect) }

    mutating func nextToken() -> UInt64 {
        lastToken += 1
        return lastToken
    }

    mutating func log(_ level: LogLevel, _ text: String) { effects.append(.say(level, text)) }

    /// Logs a line unless it repeats the last line about this problem. An empty text means that the
    /// problem is over.
    mutating func logIfChanged(_ problem: String, _ level: LogLevel, _ text: String) {
        if lastLines[problem] == text || text.isEmpty && lastLines[problem] == nil { return }
        lastLines[problem] = text.isEmpty ? nil : text
        if !text.isEmpty { log(level, text) }
    }

    /// Returns the effects in order, and empties the buffer.
    package mutating func takeAll() -> [AgentEffect] {
        defer { effects = [] }
        return effects
    }
}
