/// Reads JSON documents with simdjson.
///
/// Use one reader per thread for all documents, because it keeps its buffers. Values are valid only
/// during the `read` call that passes them. A nested `read` of the same reader traps.
package final class JSONReader {
    private let library: JSONLibrary
    /// For exact documents with the maximum depth, because simdjson counts depth differently.
    private lazy var deepLibrary = JSONLibrary(
        capacity: 1024, depthMax: JSONStrictness.exact.depthMax + 1)
    private var isReading = false

    /// - Parameter capacity: the initial size of the buffers. They grow for longer documents.
    package init(capacity: Int = 4096) {
        library = JSONLibrary(capacity: capacity, depthMax: JSONStrictness.exact.depthMax)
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
        let root =
            if let root = library.parse(bytes, strictness) { root } else {
                try parseAgain(bytes, strictness)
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

    /// Finds what simdjson has rejected, and where.
    @inline(never)
    private func parseAgain(
        _ bytes: UnsafeRawBufferPointer, _ strictness: JSONStrictness
    ) throws(JSONReadError) -> JSONValue {
        var syntax = JSONSyntax(bytes, depthMax: strictness.depthMax)
        try syntax.check()
        guard let root = deepLibrary.parse(bytes, strictness) else {
            throw JSONReadError(sentence: "not read by simdjson")
        }
        return root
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
