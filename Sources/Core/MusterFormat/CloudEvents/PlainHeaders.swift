internal import MusterRuntime
internal import MusterValues

/// Checks the headers of a heartbeat or a report without copying them.
///
/// It accepts only the usual form: binary mode, Muster's content type, and known attributes in their
/// order and in printable ASCII. Other records can be valid, too. `EventHeaders` reads them.
package struct PlainHeaders {
    private var isPlain = true
    private var hasContentType = false
    /// The index of the next attribute, or of a later one if no required one is left.
    private var next = 0
    private var size = 0
    private var type: MessageType?

    package init() {}

    /// Checks the next header of the record.
    ///
    /// - Parameters:
    ///   - name: borrowed for the call, like the value.
    ///   - value: nil is a missing value, which differs from an empty one.
    package mutating func note(
        _ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?
    ) {
        size += name.count + (value?.count ?? 0)
        if !isPlain { return }
        if let attribute = EventHeaders.attribute(name) {
            isPlain = value.map { take(attribute, $0) } ?? false
        } else if EventHeaders.are(name, CloudEvent.contentTypeHeader) {
            isPlain =
                !hasContentType && value.map { EventHeaders.are($0, "application/json") } ?? false
            hasContentType = true
        }
    }

    /// The type of the record; nil if it has not the usual form.
    ///
    /// - Parameter further: the size of key and value together.
    package func signOfLife(further: Int) -> MessageType? {
        isPlain && hasContentType && size + further <= CloudEvent.inputBytesMax ? type : nil
    }

    private mutating func take(
        _ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer
    ) -> Bool {
        guard let index = EventHeaders.index(of: name, from: next), index == next || type != nil,
            !value.isEmpty, value.allSatisfy({ 0x20...0x7E ~= $0 })
        else { return false }
        next = index + 1
        switch CloudEvent.Attribute(rawValue: index) {
        case .specVersion: return EventHeaders.are(value, "1.0")
        case .time: return RFC3339.milliseconds(value) != nil
        case .type:
            if EventHeaders.are(value, "muster.heartbeat.v1") { type = .heartbeat }
            if EventHeaders.are(value, "muster.groupObserved.v1") { type = .groupObserved }
            return type != nil
        default: return true
        }
    }
}
