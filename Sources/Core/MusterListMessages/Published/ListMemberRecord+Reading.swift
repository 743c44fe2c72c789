package import MusterFormat
internal import MusterList
package import MusterValues

extension ListMemberRecord {
    /// Reads a record of the topic `members`; nil if it is of a Raft cluster.
    ///
    /// Stored records may have zeros for a disk and a start that were never stated.
    package static func read(headers: [Header], value: [UInt8]?, reader: CloudEventReader)
        throws(JSONReadError) -> Self?
    {
        try reader.read(
            key: nil, headers: headers, value: value, upTo: JournalEnvelope.recordBytesMax
        ) {
            _, data throws(JSONReadError) -> Self? in
            var object = try data.object()
            guard object.member("version") != nil else { return nil }
            var record = try Self(reading: data)
            if record.store == .unknown { record.store = nil }
            if record.start == .zero { record.start = nil }
            return record
        }
    }
}
