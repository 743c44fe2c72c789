package import MusterCommandLine
package import MusterModel
package import MusterRuntime

extension Name {
    /// A name that a user has given.
    ///
    /// - Parameter what: the kind of object, for the error message.
    package static func checked(_ text: String, _ what: EscapedText) throws(CommandError) -> Self {
        do {
            return try Self(text)
        } catch {
            let start = text.count <= 60 ? text : text.prefix(60) + "…"
            throw .usage("the \(what) \"\(start)\" \(error.description)")
        }
    }
}
