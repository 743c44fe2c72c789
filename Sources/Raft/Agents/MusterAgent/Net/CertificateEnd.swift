internal import CLibcurl

/// When a certificate expires.
package enum CertificateEnd {
    /// How many days the first certificate in a PEM text is still valid; negative if it has
    /// expired. Nil if the text contains none.
    package static func daysLeft(pem text: [UInt8]) -> Int? {
        text.withUnsafeBytes { bytes in
            guard let start = bytes.baseAddress,
                let source = BIO_new_mem_buf(start, Int32(clamping: bytes.count))
            else { return nil }
            defer { BIO_free(source) }
            guard let certificate = PEM_read_bio_X509(source, nil, nil, nil) else { return nil }
            defer { X509_free(certificate) }
            var (days, seconds): (Int32, Int32) = (0, 0)
            guard ASN1_TIME_diff(&days, &seconds, nil, X509_get0_notAfter(certificate)) == 1 else {
                return nil
            }
            return seconds < 0 ? Int(days) - 1 : Int(days)
        }
    }
}
