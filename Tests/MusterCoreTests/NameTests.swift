import MusterModel
import Testing

/// Names are compared by their UTF-8 bytes, not by the Unicode equivalence of Swift strings.
struct NameTests {
    /// Names around the length of eight bytes, which are compared first, and names in two Unicode
    /// normalization forms.
    private static let texts: [String] = {
        let parts = ["", "a", "b", "é", "e\u{301}", "\u{1F980}", "\0", "12345678", "123456789abc"]
        return parts.flatMap { left in parts.map { left + $0 } } + ["1234567é", "1234567e\u{301}"]
    }()

    @Test func `equality and order of names follow their bytes`() {
        for left in Self.texts {
            for right in Self.texts {
                let (a, b) = (NodeID(unchecked: left), NodeID(unchecked: right))
                let (bytes, others) = (Array(left.utf8), Array(right.utf8))
                #expect((a == b) == (bytes == others), "\(bytes) \(others)")
                #expect((a < b) == bytes.lexicographicallyPrecedes(others), "\(bytes) \(others)")
            }
        }
    }

    @Test func `a set contains each distinct name exactly once`() {
        let names = Set((Self.texts + Self.texts).map { GroupID(unchecked: $0) })
        #expect(names.count == Set(Self.texts.map { Array($0.utf8) }).count)
    }

    @Test func `every forbidden character is refused anywhere in a name`() throws {
        for range in NameError.forbiddenRanges {
            for value in range {
                let scalar = try #require(Unicode.Scalar(value))
                for text in ["\(scalar)", "ab\(scalar)", "\(scalar)ab", "é\(scalar)"] {
                    #expect(throws: NameError.self) { try NodeID(text) }
                }
            }
        }
        for text in ["~", " ", "a.b-c_d:e", "é", "日本"] {
            #expect(throws: Never.self) { try NodeID(text) }
        }
    }
}
