internal import MusterModel
internal import MusterWire

/// What a program has written to its standard output so far.
struct HookProgress: Sendable {
    /// The last line, shortened.
    private(set) var text = ""
    /// The last log entry that a copy contains.
    private(set) var index: LogIndex?
    private var bytesMax: UInt64?

    /// Reads the next line.
    ///
    /// - Returns: the progress of a copy, if the line reports more bytes than all lines before. A
    ///   copy that hangs may repeat old values, or count beyond the total.
    mutating func take(_ line: String) -> (bytes: UInt64, bytesTotal: UInt64?)? {
        text = line.cut(toBytes: 300)
        guard line.hasPrefix("{") else { return nil }
        // Other lines are for people.
        let read = try? JSONReader().read(Array(line.utf8), .input) {
            root throws(JSONReadError) -> (UInt64?, UInt64?, UInt64?) in
            var object = try root.object()
            let bytes: UInt64? = try object.member("bytes")?.integer()
            let total: UInt64? = try object.member("bytesTotal")?.integer()
            let index: UInt64? = try object.member("index")?.integer()
            return (bytes, total, index)
        }
        guard let (bytes, total, index) = read else { return nil }
        if let index { self.index = LogIndex(index) }
        guard let bytes, bytesMax.map({ bytes > $0 }) ?? true, total.map({ bytes <= $0 }) ?? true
        else { return nil }
        bytesMax = bytes
        return (bytes, total)
    }
}
