package import MusterFormat
internal import MusterList
package import MusterValues

extension ListCommandRecord {
    /// Reads a record of the topic `commands`; nil unless it orders a copy.
    ///
    /// Stored records may have zeros for a disk that was never stated.
    package static func readCopy(headers: [Header], value: [UInt8]?, reader: CloudEventReader)
        throws(JSONReadError) -> Self?
    {
        try reader.read(key: nil, headers: headers, value: value) {
            event, data throws(JSONReadError) -> Self? in
            guard event.type == syncGroup.name else { return nil }
            var record = try Self(reading: data)
            guard case .syncGroup(var order) = record.command.action else { return nil }
            if order.store == .unknown { order.store = nil }
            record.command.action = .syncGroup(order)
            return record
        }
    }
}
