// Checks an input for what simdjson accepts: duplicate names, too many members, too much depth.

extension JSONValue {
    /// Walks through the tape once, from this root.
    func checkStrictly() throws(JSONReadError) {
        var depth = 0
        var place = index
        let end = after
        while place < end {
            let value = at(place)
            switch value.tag {
            case Tag.object, Tag.array:
                depth += 1
                if depth > strictness.depthMax { throw value.invalid(strictness.depthSentence) }
                if value.tag == Tag.object { try value.checkNames() }
                place += 1
            case Tag.objectEnd, Tag.arrayEnd:
                depth -= 1
                place += 1
            default:
                place = value.after
            }
        }
    }

    private func checkNames() throws(JSONReadError) {
        if elementCount > JSONStrictness.membersMax {
            throw invalid(
                "the object has \(elementCount) fields; \(JSONStrictness.membersMax) are allowed")
        }
        // Comparing a few names is faster than hashing them. For many, the time must not grow with
        // their square.
        var known: Set<[UInt8]> = []
        let end = after - 1
        var place = index + 1
        while place < end {
            let name = at(place).textUnchecked
            let isRepeated =
                elementCount > 16
                ? !known.insert(Array(name.bytes)).inserted : hasName(name, before: place)
            if isRepeated { throw at(place + 1).repeated }
            place = at(place + 1).after
        }
    }

    private func hasName(_ name: JSONText, before end: Int) -> Bool {
        var place = index + 1
        while place < end {
            if at(place).textUnchecked == name { return true }
            place = at(place + 1).after
        }
        return false
    }
}
