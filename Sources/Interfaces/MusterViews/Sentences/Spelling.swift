internal import MusterCommandLine

/// Finds names that were probably misspelt.
package enum Spelling {
    /// Whether one name may be a misspelling of the other: they differ in case, width, separators
    /// or one character. A different digit is assumed to be intended.
    package static func areSimilar(_ left: String, _ right: String) -> Bool {
        let (left, right) = (folded(left), folded(right))
        if left == right { return true }
        guard min(left.count, right.count) >= 4, abs(left.count - right.count) <= 1 else {
            return false
        }
        return NearestWord.editDistance(left, right) == 1 && digits(left) == digits(right)
    }

    private static func digits(_ name: [Unicode.Scalar]) -> [Unicode.Scalar] {
        name.filter { ("0"..."9").contains($0) }
    }

    /// Letters and digits in lower case and of usual width.
    private static func folded(_ text: String) -> [Unicode.Scalar] {
        text.unicodeScalars.flatMap { scalar -> [Unicode.Scalar] in
            // The full-width forms of ASCII lie in one block in ASCII's order.
            let isWide = (0xFF01...0xFF5E).contains(scalar.value)
            let plain = isWide ? Unicode.Scalar(scalar.value - 0xFEE0) ?? scalar : scalar
            guard plain.properties.isAlphabetic || plain.properties.numericType != nil else {
                return []
            }
            return Array(plain.properties.lowercaseMapping.unicodeScalars)
        }
    }
}
