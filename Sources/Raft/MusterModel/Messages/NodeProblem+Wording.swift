// When people have to be shown other words.

extension NodeProblem {
    /// Whether both tell people the same, apart from numbers that change all the time.
    package func hasSameWording(as other: NodeProblem) -> Bool {
        hasSameText(as: other) && Self.words(advice) == Self.words(other.advice)
    }

    /// The text without the measurements, in which the same problem differs from node to node.
    package func textWithoutMeasurements(on node: NodeID) -> String {
        let hasMeasurements = untyped?.hasMeasurements(code, on: node) ?? !measurements.isEmpty
        return hasMeasurements && !followsRemoval ? text.filter { !$0.isNumber } : text
    }

    /// In what follows a removal, numbers are parts of names.
    func hasSameText(as other: NodeProblem) -> Bool {
        followsRemoval ? text == other.text : Self.words(text) == Self.words(other.text)
    }

    /// A word that begins with a letter is a name, such as "orders-2", unless it is like "lag=17".
    private static func words(_ text: String) -> [Substring] {
        text.split(separator: " ").map { word in
            let isName =
                word.first { $0.isLetter || $0.isNumber }?.isLetter == true && !word.contains("=")
            return isName ? word : word.filter { !$0.isNumber }[...]
        }
    }
}
