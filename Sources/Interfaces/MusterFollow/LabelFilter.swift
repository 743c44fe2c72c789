package import MusterCommandLine
import MusterRuntime
import MusterValues

/// The labels that `follow --where` and the API ask for.
package enum LabelFilter {
    /// - Parameter texts: each has the form `KEY=VALUE`.
    package static func labels(_ texts: [String]) throws(CommandError) -> [String: String] {
        do {
            let labels = try Labels(parsing: texts).all
            return Dictionary(uniqueKeysWithValues: labels.map { ($0.key, $0.value) })
        } catch {
            throw .usage("--where: \(error.description)")
        }
    }
}
