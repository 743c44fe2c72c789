/// Reads JSON documents with simdjson.
///
/// Use one reader per thread for all documents, because it keeps its buffers. Values are valid only
/// during the `read` call that passes them. A nested `read` of the same reader traps.
package final class JSONReader {
    private let library: JSONLibrary
    private var isReading = false

    /// - Parameter capacity: the initial size of the buffers. They grow for longer documents.
    package init(capacity: Int = 4096) {
        // simdjson's limit is one above the number of objects and arrays that it accepts.
        library = JSONLibrary(capacity: capacity, depthMax: JSONStrictness.exact.depthMax + 1)
    }

    /// Parses a document and returns the result of `body`.
    ///
    /// - Throws: what is wrong with the document, or the error of `body`.
    package func read<Result>(
        _ bytes: UnsafeRawBufferPointer, _ strictness: JSONStrictness,
        _ body: (JSONValue) throws(JSONReadError) -> Result
    ) throws(JSONReadError) -> Result {
        precondition(!isReading, "a JSONReader was used inside its own read call")
        isReading = true
        defer { isReading = false }
        guard let root = library.parse(bytes, strictness) else {
            throw JSONLibrary.error(in: bytes, strictness)
        }
        if strictness == .input || strictness == .journaled { try root.checkStrictly() }
        return try body(root)
    }

    /// The same for an array.
    package func read<Result>(
        _ bytes: [UInt8], _ strictness: JSONStrictness,
        _ body: (JSONValue) throws(JSONReadError) -> Result
    ) throws(JSONReadError) -> Result {
        try bytes.borrow { bytes throws(JSONReadError) in try read(bytes, strictness, body) }
    }
}

extension WireObject {
    /// Reads an exact document.
    package init(_ value: UnsafeRawBufferPointer, reader: JSONReader) throws(JSONReadError) {
        self = try reader.read(value, .exact, Self.init(reading:))
    }

    /// The same for an array.
    package init(_ value: [UInt8], reader: JSONReader) throws(JSONReadError) {
        self = try reader.read(value, .exact, Self.init(reading:))
    }
}

extension [UInt8] {
    /// Calls `body` with the bytes of the array. The pointer is valid during the call.
    @inline(__always)
    package func borrow<Result, Failure>(
        _ body: (UnsafeRawBufferPointer) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try withUnsafeBufferPointer { bytes throws(Failure) in
            try body(UnsafeRawBufferPointer(bytes))
        }
    }
}
