package import MusterFormat
internal import MusterValues

// A large snapshot is stored as one frame of Zstandard, under the same key. So
// it still replaces its predecessor in one step.
extension StateSnapshot {
    /// The limit keeps a damaged record from taking all memory.
    private static var uncompressedBytesMax: Int { 512 << 20 }

    /// Larger ones would fill the buffers of the manager and of every reader.
    private static var plainBytesMax: Int { 256 << 10 }

    /// The record for the log; nil if the snapshot is too large even when it is compressed.
    package func recordThatFits(_ bytesMax: Int = Self.bytesMax) -> OutgoingRecord? {
        var record = outgoing()
        guard let json = record.value, json.count > min(bytesMax, Self.plainBytesMax) else {
            return record
        }
        if json.count > Self.uncompressedBytesMax { return nil }
        let frame = Zstd.compress(json)
        record.value = frame
        record.headers.append(
            Header(name: Array("content-encoding".utf8), value: Array("zstd".utf8)))
        return frame.count <= bytesMax ? record : nil
    }

    /// Reads the value of a record in either form; nil if it is damaged, or from a later release.
    package init?(stored value: [UInt8], _ reader: JSONReader) {
        var json = value
        if let size = Zstd.contentSize(of: value) {
            guard size <= Self.uncompressedBytesMax,
                let content = Zstd.decompress(value[...], size: size)
            else { return nil }
            json = content
        }
        // The caller folds the journal instead.
        try? self.init(json, reader: reader)
    }
}
