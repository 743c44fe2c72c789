internal import MusterValues

// Integers of up to 32 bits are written as numbers, larger ones as strings of digits, because
// readers in other languages would round them. Both forms are read.

extension WireForm where Self: FixedWidthInteger {
    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) { self = try value.integer() }

    package func write(to writer: inout JSONWriter) { writer.number(self) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { .digits(max: UInt64(max)) }
}

extension UInt32: WireForm {
    package static let shape = SchemaShape(
        "count", "A 32-bit unsigned integer. It is written as a number; a string is read, too.")
}

extension Int32: WireForm {
    package static let shape = SchemaShape("partition", "The number of a partition.")
}

extension UInt64: WireForm {
    package static let shape = SchemaShape(
        "u64",
        "A 64-bit unsigned integer. It is written as a string of digits; a number up to 2^53 is read, too."
    )

    package func write(to writer: inout JSONWriter) { writer.string(self) }
}

/// Only strings are read: no sign but a minus, no leading zeros.
extension Int64: WireForm {
    package static let shape = SchemaShape("signed", "A 64-bit signed integer as a string.")

    package init(reading value: JSONValue) throws(JSONReadError) {
        let text = try value.string()
        guard let number = Int64(text), NameOrder.areEqual(String(number), text) else {
            throw value.invalid("expected a whole number of 64 bits, found \(value.found)")
        }
        self = number
    }

    package func write(to writer: inout JSONWriter) { writer.string(self) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        ["type": "string", "pattern": "^(0|-?[1-9][0-9]{0,18})$"]
    }
}
