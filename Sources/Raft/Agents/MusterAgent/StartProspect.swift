package import MusterModel

/// What would happen if a blank node started its server.
package struct StartProspect: Sendable {
    /// Why the start would fail; empty if no reason is known.
    package var problems: [NodeProblem]
    /// The settings that the server would have; nil if only an observation tells them.
    package var settings: [EngineSetting]?

    package init(_ problems: [NodeProblem] = [], settings: [EngineSetting]? = nil) {
        self.problems = problems
        self.settings = settings
    }
}
