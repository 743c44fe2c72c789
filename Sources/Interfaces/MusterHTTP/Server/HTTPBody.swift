/// Bytes that several responses can share without copying them.
///
/// Owner of the memory: this object, which frees it. Thread: any, because nothing changes after
/// `init`. This justifies `@unchecked Sendable`.
package final class HTTPBody: @unchecked Sendable {
    let buffer: UnsafeMutableRawBufferPointer

    package init(_ bytes: [UInt8]) {
        buffer = .allocate(byteCount: bytes.count, alignment: 1)
        buffer.copyBytes(from: bytes)
    }

    deinit { buffer.deallocate() }

    package var count: Int { buffer.count }
}
