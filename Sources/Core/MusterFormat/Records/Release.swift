/// The version of this program.
package enum Release {
    /// The version that `muster --version` prints and every decision contains.
    package static let version = "0.47.0"

    /// Whether another version is later; false if it is no version.
    package static func isBefore(_ other: String) -> Bool { isEarlier(version, other) }

    /// Whether another version is earlier; false if it is no version.
    package static func isAfter(_ other: String) -> Bool { isEarlier(other, version) }

    private static func isEarlier(_ one: String, _ other: String) -> Bool {
        guard let one = numbers(of: one), let other = numbers(of: other) else { return false }
        return one.lexicographicallyPrecedes(other)
    }

    private static func numbers(of version: String) -> [Int]? {
        let parts = version.split(separator: ".", omittingEmptySubsequences: false).map { Int($0) }
        let numbers = parts.compactMap(\.self)
        return numbers.count == parts.count ? numbers : nil
    }
}
