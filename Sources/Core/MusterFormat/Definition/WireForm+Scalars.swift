package import MusterValues

// The names, numbers, times, ids and hashes of MusterModel.

extension WireForm where Self: Name {
    package static var zero: Self { Self(unchecked: "", prefix: 0) }
    package static var shape: SchemaShape { .name }

    /// Names from outside are checked. Names in the journal are not, because the rule for names
    /// must not decide which records are accepted.
    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) {
        let text = try value.text()
        if value.strictness == .exact || text.isPlainName {
            self.init(unchecked: text.string, prefix: text.prefix)
        } else {
            self = try Self.checked(text.string, value)
        }
    }

    @inline(never)
    private static func checked(
        _ text: String, _ value: JSONValue
    ) throws(JSONReadError) -> Self {
        do {
            return try Self(text)
        } catch {
            throw value.invalid("the name \(JSONExcerpt.quoted(text)) \(error)")
        }
    }

    package func write(to writer: inout JSONWriter) { writer.string(name: self) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { .name }
}

extension ClusterID: WireForm {}
extension NodeID: WireForm {}
extension GroupID: WireForm {}
extension GroupIncarnation: WireForm {}
extension RequestID: WireForm {}
extension Principal: WireForm {}
extension ProcessName: WireForm {}

/// An id that has the same field in most messages.
package protocol WireID: WireForm, Comparable {
    /// The name and the description of the field.
    static var field: (name: StaticString, about: StaticString) { get }
}

extension NodeID: WireID {
    package static var field: (name: StaticString, about: StaticString) { ("node", "The node.") }
}

extension GroupID: WireID {
    package static var field: (name: StaticString, about: StaticString) { ("group", "The group.") }
}

extension StoreID: WireID {
    package static var field: (name: StaticString, about: StaticString) { ("store", "Its disk.") }
}

/// Numbers are written as strings of digits.
extension WireForm where Self: Number {
    package static var zero: Self { Self(0) }

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) {
        self.init(try value.integer(UInt64.self))
    }

    package func write(to writer: inout JSONWriter) { writer.string(self.value) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { .digits(max: .max) }
}

extension SequenceNumber: WireForm {
    package static let shape = SchemaShape("seq", "The number of a decision in its chain, from 1.")
}

extension Offset: WireForm {
    package static let shape = SchemaShape("offset", "The offset of a record in its partition.")
}

extension Incarnation: WireForm {
    package static let shape = SchemaShape(
        "start", "The incarnation of a node: how often a process was started on its disk.")
}

extension MembershipVersion: WireForm {
    package static let shape = UInt64.shape
}

extension Timestamp: WireForm {
    package static let shape = SchemaShape(
        "time",
        "Milliseconds since 1970-01-01T00:00:00Z, by the clock of the log unless stated otherwise.")

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) {
        self.init(milliseconds: try value.integer())
    }

    package func write(to writer: inout JSONWriter) { writer.string(milliseconds) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { Duration.schema(shapes) }
}

extension Duration: WireForm {
    package static let shape = SchemaShape("duration", "A duration in milliseconds.")

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) {
        self = .milliseconds(try value.integer(Int64.self))
    }

    package func write(to writer: inout JSONWriter) { writer.string(milliseconds) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        .digits(max: UInt64(Int64.max))
    }
}

extension Identifier: WireForm {
    package static var zero: Identifier { Identifier(high: 0, low: 0) }
    package static let shape = SchemaShape(
        "identifier",
        "128 random bits as 32 lower-case hex digits. They identify a disk, whose data directory has them in a file, or a process."
    )

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) {
        let text = try value.text()
        guard text.count == 32, let high = text.hex(at: 0), let low = text.hex(at: 16) else {
            throw value.wrongKind("32 hex digits in lower case")
        }
        self.init(high: high, low: low)
    }

    package func write(to writer: inout JSONWriter) { writer.hex([high, low]) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        ["type": "string", "pattern": "^[0-9a-f]{32}$"]
    }
}

extension Hash: WireForm {
    package static let shape = SchemaShape("hash", "A SHA-256 hash as 64 lower-case hex digits.")

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) {
        let text = try value.text()
        guard text.count == 64, let hash = text.hash else {
            throw value.wrongKind("64 hex digits in lower case")
        }
        self = hash
    }

    package func write(to writer: inout JSONWriter) {
        writer.hex([words.0, words.1, words.2, words.3])
    }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        ["type": "string", "pattern": "^[0-9a-f]{64}$"]
    }
}

extension CommandID: WireForm {
    package static var zero: CommandID { CommandID(sequence: .zero, index: 0, prefix: 0) }
    package static let shape = SchemaShape(
        "commandID",
        "SEQ:INDEX:PREFIX: the number of the decision, the index of the event in the decision, and the first 8 bytes of the decision's hash as hex digits."
    )

    package init(reading value: JSONValue) throws(JSONReadError) {
        guard let id = CommandID(text: try value.string()) else {
            throw value.invalid(
                "expected a command's id as SEQ:INDEX:PREFIX, found \(value.found)")
        }
        self = id
    }

    package func write(to writer: inout JSONWriter) { writer.string(id: self) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode {
        [
            "type": "string",
            "pattern": "^(0|[1-9][0-9]{0,18}):(0|[1-9][0-9]{0,8}):[0-9a-f]{16}$",
        ]
    }
}

extension Bool: WireForm {
    package static var zero: Bool { false }

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) { self = try value.bool() }

    package func write(to writer: inout JSONWriter) { writer.bool(self) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { ["type": "boolean"] }
}

extension String: WireForm {
    package static var zero: String { "" }

    @inline(__always)
    package init(reading value: JSONValue) throws(JSONReadError) { self = try value.string() }

    package func write(to writer: inout JSONWriter) { writer.string(self) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { ["type": "string"] }
}
