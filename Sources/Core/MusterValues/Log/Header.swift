/// A header of a record. Name and value are bytes.
package struct Header: Hashable, Sendable {
    package var name: [UInt8]
    /// Nil is a missing value, which differs from an empty one.
    package var value: [UInt8]?

    package init(name: [UInt8], value: [UInt8]?) {
        self.name = name
        self.value = value
    }
}
