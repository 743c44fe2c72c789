internal import CLibcrypto

/// Base64 with padding (RFC 4648, section 4).
package enum Base64 {
    /// Encodes bytes.
    package static func text(of bytes: [UInt8]) -> String {
        // OpenSSL adds a zero byte.
        String(unsafeUninitializedCapacity: (bytes.count + 2) / 3 * 4 + 1) { text in
            Int(EVP_EncodeBlock(text.baseAddress, bytes, Int32(bytes.count)))
        }
    }

    /// Decodes a text; nil if `text(of:)` does not write it.
    package static func bytes(of text: String) -> [UInt8]? {
        let digits = Array(text.utf8)
        let padding = digits.suffix(2).count { $0 == UInt8(ascii: "=") }
        let bytes = [UInt8](unsafeUninitializedCapacity: digits.count) { bytes, count in
            let decoded = EVP_DecodeBlock(bytes.baseAddress, digits, Int32(digits.count))
            count = max(0, Int(decoded) - padding)
        }
        // OpenSSL accepts several texts for one value.
        return self.text(of: bytes) == text ? bytes : nil
    }
}
