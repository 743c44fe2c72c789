/// A value in the sentence of a refusal.
package protocol RefusalValue: Sendable {
    /// Appends the value to the lists of the refusal.
    func write(to refusal: inout Refusal)

    /// Takes the next value. If there is none, it is a neutral one.
    init(reading values: inout RefusalValues)

    /// Whether there is a next value.
    static func isNext(in values: RefusalValues) -> Bool
}

/// The stored values of a refusal that were not read yet.
package struct RefusalValues {
    fileprivate var nodes: ArraySlice<NodeID>
    fileprivate var numbers: ArraySlice<Int64>
    fileprivate var text: String
    fileprivate var settings: ArraySlice<EngineSetting>

    init(_ refusal: Refusal) {
        nodes = refusal.nodes[...]
        numbers = refusal.numbers[...]
        text = refusal.text
        settings = (refusal.settings ?? [])[...]
    }
}

extension NodeID: RefusalValue {
    /// As `RefusalValue` has it.
    package func write(to refusal: inout Refusal) { refusal.nodes.append(self) }

    /// As `RefusalValue` has it.
    package init(reading values: inout RefusalValues) {
        self = values.nodes.popFirst() ?? NodeID(unchecked: "the node")
    }

    /// As `RefusalValue` has it.
    package static func isNext(in values: RefusalValues) -> Bool { !values.nodes.isEmpty }
}

extension EngineSetting: RefusalValue {
    /// As `RefusalValue` has it.
    package func write(to refusal: inout Refusal) {
        refusal.settings = (refusal.settings ?? []) + [self]
    }

    /// As `RefusalValue` has it.
    package init(reading values: inout RefusalValues) {
        self = values.settings.popFirst() ?? Self("setting", .limit(value: nil, atLeast: nil))
    }

    /// As `RefusalValue` has it.
    package static func isNext(in values: RefusalValues) -> Bool { !values.settings.isEmpty }
}

/// All remaining values.
extension Array: RefusalValue where Element: RefusalValue {
    /// As `RefusalValue` has it.
    package func write(to refusal: inout Refusal) {
        for value in self { value.write(to: &refusal) }
    }

    /// As `RefusalValue` has it.
    package init(reading values: inout RefusalValues) {
        self = []
        while Element.isNext(in: values) { append(Element(reading: &values)) }
    }

    /// As `RefusalValue` has it.
    package static func isNext(in values: RefusalValues) -> Bool { Element.isNext(in: values) }
}

extension String: RefusalValue {
    /// As `RefusalValue` has it.
    package func write(to refusal: inout Refusal) { refusal.text = self }

    /// As `RefusalValue` has it.
    package init(reading values: inout RefusalValues) {
        self = values.text
        values.text = ""
    }

    /// As `RefusalValue` has it.
    package static func isNext(in values: RefusalValues) -> Bool { !values.text.isEmpty }
}

extension Optional: RefusalValue where Wrapped: RefusalValue {
    /// As `RefusalValue` has it.
    package func write(to refusal: inout Refusal) { self?.write(to: &refusal) }

    /// As `RefusalValue` has it.
    package init(reading values: inout RefusalValues) {
        self = Wrapped.isNext(in: values) ? Wrapped(reading: &values) : nil
    }

    /// As `RefusalValue` has it.
    package static func isNext(in values: RefusalValues) -> Bool { Wrapped.isNext(in: values) }
}

/// A value that is stored as a number.
package protocol RefusalNumber: RefusalValue {
    /// The value of a stored number.
    init(stored number: Int64)

    /// The number that is stored.
    var stored: Int64 { get }
}

extension RefusalNumber {
    /// As `RefusalValue` has it.
    package func write(to refusal: inout Refusal) { refusal.numbers.append(stored) }

    /// As `RefusalValue` has it.
    package init(reading values: inout RefusalValues) {
        self.init(stored: values.numbers.popFirst() ?? 0)
    }

    /// As `RefusalValue` has it.
    package static func isNext(in values: RefusalValues) -> Bool { !values.numbers.isEmpty }
}

extension RefusalNumber where Self: FixedWidthInteger {
    /// As `RefusalValue` has it.
    package init(stored number: Int64) { self.init(clamping: number) }
    /// As `RefusalValue` has it.
    package var stored: Int64 { Int64(clamping: self) }
}

extension Int: RefusalNumber {}
extension Int64: RefusalNumber {}
extension UInt32: RefusalNumber {}
extension UInt64: RefusalNumber {}

extension RefusalNumber where Self: Number {
    /// As `RefusalValue` has it.
    package init(stored number: Int64) { self.init(UInt64(clamping: number)) }
    /// As `RefusalValue` has it.
    package var stored: Int64 { Int64(clamping: value) }
}

extension Term: RefusalNumber {}
extension LogIndex: RefusalNumber {}
extension MembershipVersion: RefusalNumber {}
extension SequenceNumber: RefusalNumber {}

extension Duration: RefusalNumber {
    /// A report can be newer than the moment of the decision. Its age is 0 then.
    package init(stored number: Int64) { self = .milliseconds(max(0, number)) }
    /// As `RefusalValue` has it.
    package var stored: Int64 { milliseconds }
}

extension Timestamp: RefusalNumber {
    /// As `RefusalValue` has it.
    package init(stored number: Int64) { self.init(milliseconds: number) }
    /// As `RefusalValue` has it.
    package var stored: Int64 { milliseconds }
}
