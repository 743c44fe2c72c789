internal import CZstd

/// Frames of Zstandard with a checksum. Only this file uses libzstd. Pointers are borrowed for the call.
package enum Zstd {
    /// The quickest ordinary level. A journal repeats itself so much that higher ones gain little.
    private static let level: Int32 = 1

    /// One frame that states the size of its content.
    package static func compress(_ bytes: [UInt8]) -> [UInt8] {
        let context = ZSTD_createCCtx()
        defer { ZSTD_freeCCtx(context) }
        ZSTD_CCtx_setParameter(context, ZSTD_c_compressionLevel, level)
        ZSTD_CCtx_setParameter(context, ZSTD_c_checksumFlag, 1)
        let room = ZSTD_compressBound(bytes.count)
        return [UInt8](unsafeUninitializedCapacity: room) { out, count in
            let size = ZSTD_compress2(context, out.baseAddress, room, bytes, bytes.count)
            precondition(ZSTD_isError(size) == 0, "libzstd has no memory")
            count = size
        }
    }

    /// The size that a frame states for its content; nil if the bytes are no such frame.
    static func contentSize(of frame: [UInt8]) -> Int? {
        // The library's two values for errors are above `Int.max`.
        Int(exactly: ZSTD_getFrameContentSize(frame, frame.count))
    }

    /// The content of a frame; nil if it is damaged, or has another size.
    package static func decompress(_ frame: ArraySlice<UInt8>, size: Int) -> [UInt8]? {
        var isWhole = false
        let bytes = [UInt8](unsafeUninitializedCapacity: size) { out, count in
            isWhole = frame.withUnsafeBytes {
                ZSTD_decompress(out.baseAddress, size, $0.baseAddress, $0.count) == size
            }
            count = isWhole ? size : 0
        }
        return isWhole ? bytes : nil
    }
}
