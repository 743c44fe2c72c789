/// A table of words and their values, for instance the cases of an enumeration.
///
/// It is a hash table with open addressing, so that reading a word allocates nothing.
package struct JSONWords<Value: Sendable>: Sendable {
    /// The words in the order of the table.
    package let all: [String]
    package let values: [Value]
    private let bytes: [[UInt8]]
    /// For each hash, the index of the word plus 1; 0 if there is none.
    private let slots: [UInt8]

    package init(_ entries: [(word: String, value: Value)]) {
        precondition(entries.count < 192, "a table of words has 256 slots")
        all = entries.map(\.word)
        values = entries.map(\.value)
        bytes = all.map { Array($0.utf8) }
        var slots = [UInt8](repeating: 0, count: 256)
        for (index, word) in bytes.enumerated() {
            var slot = word.withUnsafeBufferPointer { Self.hash($0) }
            while slots[slot] != 0 { slot = (slot + 1) & 255 }
            slots[slot] = UInt8(index + 1)
        }
        self.slots = slots
    }

    /// The value of a word; nil if the table does not have it.
    package func value(of text: JSONText) -> Value? { value(of: text.bytes) }

    /// The value of a word; nil if the table does not have it.
    package func value(of word: String) -> Value? {
        var word = word
        return word.withUTF8 { value(of: $0) }
    }

    private func value(of text: UnsafeBufferPointer<UInt8>) -> Value? {
        var slot = Self.hash(text)
        while slots[slot] != 0 {
            let index = Int(slots[slot]) - 1
            if Self.areEqual(bytes[index], text) { return values[index] }
            slot = (slot + 1) & 255
        }
        return nil
    }

    @inline(__always)
    private static func areEqual(_ word: [UInt8], _ text: UnsafeBufferPointer<UInt8>) -> Bool {
        guard word.count == text.count else { return false }
        return word.withUnsafeBufferPointer { word in
            guard let word = word.baseAddress, let start = text.baseAddress else { return true }
            return JSONText.areEqual(word, start, text.count)
        }
    }

    @inline(__always)
    private static func hash(_ text: UnsafeBufferPointer<UInt8>) -> Int {
        guard let first = text.first, let last = text.last else { return 0 }
        let middle = text[text.count / 2]
        return (Int(first) &* 37 &+ Int(middle) &* 11 &+ Int(last) &+ text.count &* 59) & 255
    }

    /// The words for an error message.
    var spoken: String {
        let quoted = all.map { "\"\($0)\"" }
        return quoted.count == 1 ? quoted[0] : "one of " + quoted.joined(separator: ", ")
    }
}

extension JSONWords where Value: CaseIterable & RawRepresentable, Value.RawValue == String {
    /// The names of all cases.
    package init() { self.init(Value.allCases.map { ($0.rawValue, $0) }) }
}
