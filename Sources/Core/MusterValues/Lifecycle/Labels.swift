/// The labels of a node. They mean nothing to Muster, and let services choose among the members.
package struct Labels: Hashable, Sendable {
    /// One key with its value.
    package struct Label: Hashable, Sendable {
        package let key: String
        package let value: String

        package init(key: String, value: String) {
            self.key = key
            self.value = value
        }
    }

    /// Why labels are not valid, as a sentence.
    package struct Invalid: Error, CustomStringConvertible {
        package let description: String
    }

    /// In the order of their keys.
    package private(set) var all: [Label] = []

    package static let countMax = 32
    package static let keyBytesMax = 63
    package static let valueBytesMax = 255

    package init() {}

    /// Labels from outside, in any order.
    package init(_ labels: [Label]) throws(Invalid) {
        guard labels.count <= Self.countMax else {
            throw Invalid(
                description: "a node can have \(Self.countMax) labels, not \(labels.count)")
        }
        all = labels.sorted { $0.key < $1.key }
        for label in all { try Self.check(label) }
        for (first, second) in zip(all, all.dropFirst()) where first.key == second.key {
            throw Invalid(description: "the label \(first.key) is given twice")
        }
    }

    /// Nil if the node has no such label.
    package subscript(key: String) -> String? { all.first { $0.key == key }?.value }

    /// Each label as `KEY=VALUE`.
    package var texts: [String] { all.map { "\($0.key)=\($0.value)" } }

    private static func check(_ label: Label) throws(Invalid) {
        let isPlain = label.key.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "._-/".contains($0))
        }
        guard isPlain, (1...keyBytesMax).contains(label.key.utf8.count) else {
            throw Invalid(
                description:
                    "the key of a label has 1 to \(keyBytesMax) ASCII letters, digits, dots, dashes, slashes and underscores"
            )
        }
        guard label.value.utf8.count <= valueBytesMax, !label.value.hasControlCharacter else {
            throw Invalid(
                description:
                    "the value of the label \(label.key) may have \(valueBytesMax) bytes, and no control character"
            )
        }
    }
}

extension Labels {
    /// Labels from texts of the form `KEY=VALUE`.
    package init(parsing texts: [String]) throws(Invalid) {
        var labels: [Label] = []
        for text in texts {
            guard let equals = text.unicodeScalars.firstIndex(of: "=") else {
                throw Invalid(description: "a label has the form KEY=VALUE")
            }
            let value = text.unicodeScalars[equals...].dropFirst()
            labels.append(Label(key: String(text.unicodeScalars[..<equals]), value: String(value)))
        }
        try self.init(labels)
    }
}

extension String {
    /// Whether it has a character that ends a line or steers a terminal.
    package var hasControlCharacter: Bool {
        unicodeScalars.contains { scalar in
            switch scalar.value {
            case ..<0x20, 0x7F...0x9F, 0x2028, 0x2029: true
            default: false
            }
        }
    }
}
