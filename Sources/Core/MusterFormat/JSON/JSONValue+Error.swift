// Errors about a value. They are not inlined, because they are rare.

extension JSONValue {
    /// An error about a rule of the message.
    ///
    /// - Parameter sentence: what is wrong, without the place. Quote untrusted text with
    ///   `JSONExcerpt`.
    @inline(never)
    package func invalid(_ sentence: String) -> JSONReadError {
        JSONReadError(sentence: sentence, pointer: pointer)
    }

    /// An error about an unknown word.
    ///
    /// - Parameter known: the known words, as part of a sentence.
    @inline(never)
    package func unknownWord(_ known: String) -> JSONReadError {
        var error = wrongKind(known)
        error.isUnknown = true
        return error
    }

    /// An error about this member, whose name no reader asks for.
    @inline(never)
    var unknown: JSONReadError {
        var error = invalid("the field \(name) is not known here")
        error.isUnknown = true
        return error
    }

    /// An error about this member, whose name the object has already.
    @inline(never)
    var repeated: JSONReadError { invalid("the field \(name) comes twice in one object") }

    private var name: String { JSONExcerpt.quoted(at(index - 1).textUnchecked.string) }

    @inline(never)
    func wrongKind(_ expected: String) -> JSONReadError {
        invalid("expected \(expected), found \(found)")
    }

    @inline(never)
    func notDigits(max: UInt64) -> JSONReadError {
        switch tag {
        case Tag.signed, Tag.unsigned, Tag.double, Tag.string: break
        default: return wrongKind("a whole number")
        }
        var sentence = "expected a whole number from 0 to \(max), as digits alone, found \(found)"
        let isWhole = tag == Tag.unsigned || (tag == Tag.signed && words[index + 1] >> 63 == 0)
        if isWhole, words[index + 1] > Self.bareNumberMax, words[index + 1] <= max {
            sentence += "; above 2^53 it must be in quotes"
        }
        return invalid(sentence)
    }

    /// The value for an error message. It is safe to show in a terminal.
    @inline(never)
    package var found: String {
        switch tag {
        case Tag.string: return "the text " + JSONExcerpt.quoted(textUnchecked.string)
        case Tag.signed: return "the number \(Int64(bitPattern: words[index + 1]))"
        case Tag.unsigned: return "the number \(words[index + 1])"
        case Tag.double: return "the number \(Double(bitPattern: words[index + 1]))"
        case Tag.true: return "true"
        case Tag.false: return "false"
        case Tag.null: return "null"
        case Tag.object: return "an object"
        case Tag.array: return "an array"
        default: return "nothing"
        }
    }

    /// The place of the value as a JSON Pointer (RFC 6901).
    @inline(never)
    package var pointer: String {
        var result = ""
        var container = at(1)
        while container.index != index {
            guard let step = container.step(towards: index) else { return result }
            result += "/" + step.token
            container = step.value
        }
        return result
    }

    /// The member or the element of this container that contains the index.
    private func step(towards target: Int) -> (token: String, value: JSONValue)? {
        let isObject = tag == Tag.object
        guard isObject || tag == Tag.array else { return nil }
        var next = index + 1
        var ordinal = 0
        while next < after - 1 {
            let value = at(isObject ? next + 1 : next)
            if target < value.after {
                let token = isObject ? Self.token(at(next).textUnchecked.string) : String(ordinal)
                // The index of a member's name stands for the member.
                return (token, target == next ? at(target) : value)
            }
            next = value.after
            ordinal += 1
        }
        return nil
    }

    /// A member name as part of a JSON Pointer.
    static func token(_ name: String) -> String {
        name.unicodeScalars.reduce(into: "") { result, scalar in
            result += scalar == "~" ? "~0" : scalar == "/" ? "~1" : String(scalar)
        }
    }
}
