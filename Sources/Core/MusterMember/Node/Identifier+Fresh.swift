package import MusterValues

extension Identifier {
    /// A random identifier.
    package static func fresh() -> Self {
        Self(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
    }
}
