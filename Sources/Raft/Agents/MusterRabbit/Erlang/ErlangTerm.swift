/// A value of Erlang, as far as requests to a broker need it.
///
/// Names of queues are data in these values, and never a part of Erlang's source text. So no name can
/// change what the broker does.
package enum ErlangTerm: Hashable, Sendable {
    case integer(Int64)
    case atom(String)
    case binary([UInt8])
    case list([ErlangTerm])
    case tuple([ErlangTerm])

    /// A text as Erlang's programs keep it.
    package static func text(_ text: String) -> ErlangTerm { .binary(Array(text.utf8)) }

    static func number(_ value: UInt64) -> ErlangTerm { .integer(Int64(clamping: value)) }

    /// Why a value does not have the expected form.
    package struct Mismatch: Error, Hashable, CustomStringConvertible {
        package let description: String
    }

    /// The value for a person.
    var sentence: String {
        switch self {
        case .atom(let name): name
        case .binary(let bytes): String(decoding: bytes, as: UTF8.self)
        case .integer, .list, .tuple: "\(self)"
        }
    }

    // MARK: Reading

    var isUndefined: Bool { self == .atom("undefined") }

    func integer() throws(Mismatch) -> Int64 {
        guard case .integer(let value) = self else { throw mismatch("a number") }
        return value
    }

    /// A number that is not negative.
    func count() throws(Mismatch) -> UInt64 { UInt64(max(0, try integer())) }

    func bool() throws(Mismatch) -> Bool {
        switch self {
        case .atom("true"): return true
        case .atom("false"): return false
        default: throw mismatch("true or false")
        }
    }

    /// The text of an atom or a binary.
    func string() throws(Mismatch) -> String {
        switch self {
        case .atom(let name): return name
        case .binary(let bytes): return String(decoding: bytes, as: UTF8.self)
        case .integer, .list, .tuple: throw mismatch("a text")
        }
    }

    func elements() throws(Mismatch) -> [ErlangTerm] {
        guard case .list(let elements) = self else { throw mismatch("a list") }
        return elements
    }

    func fields(_ count: Int) throws(Mismatch) -> [ErlangTerm] {
        guard case .tuple(let fields) = self, fields.count == count else {
            throw mismatch("a tuple of \(count)")
        }
        return fields
    }

    private func mismatch(_ wanted: String) -> Mismatch {
        Mismatch(description: "\(wanted) was expected, not \("\(self)".prefix(200))")
    }
}
