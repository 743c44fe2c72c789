/// The members of an object.
///
/// Get the members in the order of the schema, which is their usual order. Then each one is found
/// at once, because the cursor is after the previous one. Any other order needs a search. Call
/// `finish` at the end. Owner, lifetime and thread: as for `JSONValue`.
package struct JSONObject {
    /// The object itself.
    package let value: JSONValue
    /// The index of the name to compare first, and the number of members before it.
    private var cursor: Int
    private var ordinal = 0
    private let end: Int
    /// A bit for each of the first 64 members, set when it was read.
    private var taken: UInt64 = 0

    @inline(__always)
    init(_ value: JSONValue) {
        self.value = value
        cursor = value.index + 1
        end = value.after - 1
    }

    package var count: Int { value.elementCount }

    /// The value of a member; nil if there is none.
    @inline(__always)
    package mutating func member(_ name: StaticString) -> JSONValue? {
        if cursor < end, value.at(cursor).textUnchecked == name { return takeAtCursor() }
        return search(name)
    }

    /// The value of a member.
    ///
    /// - Throws: an error if there is none.
    @inline(__always)
    package mutating func required(_ name: StaticString) throws(JSONReadError) -> JSONValue {
        guard let member = member(name) else { throw missing(name) }
        return member
    }

    /// Checks that all members of an exact or a common document were read. Their objects have at
    /// most 64 members. Other documents may have unknown members.
    ///
    /// - Throws: an error for an unknown or repeated member.
    @inline(__always)
    package func finish() throws(JSONReadError) {
        guard value.strictness == .exact || value.strictness == .common else { return }
        if taken.nonzeroBitCount != count { throw leftOver() }
    }

    @inline(never)
    private func missing(_ name: StaticString) -> JSONReadError {
        JSONReadError(
            sentence: "the field \(JSONExcerpt.quoted("\(name)")) is missing",
            pointer: value.pointer + "/" + JSONValue.token("\(name)"))
    }

    @inline(__always)
    private mutating func takeAtCursor() -> JSONValue {
        let member = value.at(cursor + 1)
        if ordinal < 64 { taken |= 1 &<< UInt64(truncatingIfNeeded: ordinal) }
        cursor = member.after
        ordinal += 1
        return member
    }

    @inline(never)
    private mutating func search(_ name: StaticString) -> JSONValue? {
        if find(name, from: cursor, ordinal: ordinal, to: end) { return takeAtCursor() }
        // If all members before the cursor were read, the name is not among them.
        let before = ordinal >= 64 ? ~0 : (1 &<< UInt64(truncatingIfNeeded: ordinal)) - 1
        if ordinal <= 64, taken & before == before { return nil }
        if find(name, from: value.index + 1, ordinal: 0, to: cursor) { return takeAtCursor() }
        return nil
    }

    /// Moves the cursor to the name, if that part of the object has it.
    @inline(__always)
    private mutating func find(
        _ name: StaticString, from start: Int, ordinal first: Int, to end: Int
    ) -> Bool {
        var (place, number) = (start, first)
        while place < end {
            if value.at(place).textUnchecked == name {
                (cursor, ordinal) = (place, number)
                return true
            }
            place = value.at(place + 1).after
            number += 1
        }
        return false
    }

    /// All members in the order of the document.
    package var members: [(name: JSONText, value: JSONValue)] {
        var members: [(name: JSONText, value: JSONValue)] = []
        members.reserveCapacity(count)
        var place = value.index + 1
        while place < end {
            let member = value.at(place + 1)
            members.append((value.at(place).textUnchecked, member))
            place = member.after
        }
        return members
    }

    /// The error about the first member that was not read.
    @inline(never)
    private func leftOver() -> JSONReadError {
        var names: [JSONText] = []
        for (number, member) in members.enumerated() {
            if number >= 64 || taken >> UInt64(number) & 1 == 0 {
                let isRepeated = names.contains { $0 == member.name }
                return isRepeated ? member.value.repeated : member.value.unknown
            }
            names.append(member.name)
        }
        return value.invalid("an object with more fields than can be checked")
    }
}
