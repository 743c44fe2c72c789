import CZlib

/// Unpacks gzip with zlib. Only this file uses zlib.
enum Gzip {
    /// The unpacked bytes up to a limit, and whether the input has ended with the end of a member.
    static func unpack(_ packed: [UInt8], upTo limit: Int) -> ([UInt8], isComplete: Bool) {
        // zlib keeps a pointer to the stream, so it must not move.
        let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
        stream.initialize(to: z_stream())
        defer { stream.deallocate() }
        let onlyGzip = MAX_WBITS + 16
        guard
            inflateInit2_(stream, onlyGzip, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
                == Z_OK
        else { return ([], false) }
        defer { inflateEnd(stream) }
        var (input, result) = (packed, Z_OK)
        let content = [UInt8](unsafeUninitializedCapacity: limit) { output, count in
            input.withUnsafeMutableBufferPointer { input in
                (stream.pointee.next_in, stream.pointee.avail_in) = (
                    input.baseAddress, uInt(input.count)
                )
                (stream.pointee.next_out, stream.pointee.avail_out) = (
                    output.baseAddress, uInt(limit)
                )
                // A file may have several members.
                repeat {
                    result = inflate(stream, Z_FINISH)
                } while result == Z_STREAM_END && stream.pointee.avail_in > 0
                    && inflateReset(stream) == Z_OK
            }
            count = limit - Int(stream.pointee.avail_out)
        }
        return (content, result == Z_STREAM_END)
    }
}
