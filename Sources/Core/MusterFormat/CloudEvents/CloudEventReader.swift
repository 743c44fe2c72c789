package import MusterValues

/// Reads records with CloudEvents in binary or structured mode.
///
/// Use one reader per thread for all records.
package final class CloudEventReader {
    package let json = JSONReader()

    package init() {}

    /// Reads a record and returns the result of `body`, which gets the event and its data. The data
    /// is valid during the call.
    ///
    /// - Parameters:
    ///   - keyBytes: the size of the record's key.
    ///   - value: nil is a tombstone.
    ///   - strictness: how strictly the data of a binary event is read.
    ///   - limit: how many bytes the record may have.
    package func read<Result>(
        keyBytes: Int, headers: EventHeaders, value: UnsafeRawBufferPointer?,
        as strictness: JSONStrictness = .input, upTo limit: Int = CloudEvent.inputBytesMax,
        _ body: (CloudEvent, JSONValue) throws(JSONReadError) -> Result
    ) throws(JSONReadError) -> Result {
        let size = keyBytes + headers.size + (value?.count ?? 0)
        if size > limit {
            throw JSONReadError(
                sentence: "key, headers and value have \(size) bytes together; \(limit) are allowed"
            )
        }
        let mode = try headers.mode()
        guard let value else {
            throw JSONReadError(
                sentence: "the record has no value; an event has its data there")
        }
        let event = mode == .binary ? try headers.event() : nil
        do {
            return try json.read(
                RegistryFrame.document(in: value), event == nil ? .input : strictness
            ) {
                root throws(JSONReadError) -> Result in
                if let event { return try body(event, root) }
                let event = try CloudEvent(reading: root)
                return try CloudEvent.withData(of: root) { data throws(JSONReadError) in
                    try body(event, data)
                }
            }
        } catch {
            var error = error
            error.offset = error.offset.map { $0 + RegistryFrame.size(of: value) }
            throw error
        }
    }

    /// The same for arrays.
    package func read<Result>(
        key: [UInt8]?, headers: [Header], value: [UInt8]?,
        upTo limit: Int = CloudEvent.inputBytesMax,
        _ body: (CloudEvent, JSONValue) throws(JSONReadError) -> Result
    ) throws(JSONReadError) -> Result {
        try value.borrow { value throws(JSONReadError) in
            try read(
                keyBytes: key?.count ?? 0, headers: EventHeaders(headers), value: value,
                upTo: limit,
                body)
        }
    }
}

extension [UInt8]? {
    /// Calls `body` with the bytes; nil if there is no array. The pointer is valid during the call.
    package func borrow<Result, Failure>(
        _ body: (UnsafeRawBufferPointer?) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        guard let self else { return try body(nil) }
        return try self.borrow { bytes throws(Failure) in try body(bytes) }
    }
}
