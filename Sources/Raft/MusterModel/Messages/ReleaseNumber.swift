/// The numbers of a release, such as 3.5.30, by which releases are ordered.
///
/// A leading `v` and a suffix such as `-rc.1` do not count, and 3.5 is the same as 3.5.0.
package struct ReleaseNumber: Comparable, Sendable {
    private var parts: [UInt32] = []

    /// Nil unless the text begins with such numbers.
    package init?(_ text: String) {
        let numbers = text.drop { $0 == "v" || $0 == "V" }.prefix { !"-+~ ".contains($0) }
        for digits in numbers.split(separator: ".", omittingEmptySubsequences: false) {
            guard let part = UInt32(digits) else { return nil }
            parts.append(part)
        }
        while parts.last == 0 { parts.removeLast() }
    }

    package static func < (one: Self, other: Self) -> Bool {
        one.parts.lexicographicallyPrecedes(other.parts)
    }
}
