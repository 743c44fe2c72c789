internal import CLibcrypto
package import MusterValues

/// SHA-256 hashes. Pointers are borrowed for the call.
package enum SHA256 {
    /// The SHA-256 of these bytes.
    package static func hash(of bytes: UnsafeRawBufferPointer) -> Hash {
        withUnsafeTemporaryAllocation(byteCount: 32, alignment: 8) { digest in
            var context = SHA256_CTX()
            SHA256_Init(&context)
            SHA256_Update(&context, bytes.baseAddress, bytes.count)
            SHA256_Final(digest.baseAddress?.assumingMemoryBound(to: UInt8.self), &context)
            func word(_ index: Int) -> UInt64 {
                UInt64(bigEndian: digest.load(fromByteOffset: index * 8, as: UInt64.self))
            }
            return Hash(words: (word(0), word(1), word(2), word(3)))
        }
    }

    /// The SHA-256 of these bytes.
    package static func hash(of bytes: [UInt8]) -> Hash {
        bytes.withUnsafeBytes { hash(of: $0) }
    }
}
