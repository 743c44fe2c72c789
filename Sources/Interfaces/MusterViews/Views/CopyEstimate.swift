package import MusterModel

/// The expected end of a copy. It follows only from bytes that the current attempt has copied.
package enum CopyEstimate {
    /// When the copy ends if it goes on as before; nil if it does not go on, or if too little is
    /// copied to tell.
    ///
    /// - Parameters:
    ///   - began: when the command of the current attempt was issued.
    ///   - lease: a copy without progress for so long counts as stalled.
    package static func end(
        of copy: NodeEvidence.Copy, began: Timestamp, now: Timestamp, lease: Duration
    ) -> Timestamp? {
        guard began < copy.moved, now - copy.moved <= lease,
            let total = copy.progress.bytesTotal, copy.progress.bytes < total
        else { return nil }
        let part = Double(copy.progress.bytes) / Double(total)
        guard part > 0.01 else { return nil }
        let end = began + .milliseconds(Int64(Double((copy.moved - began).milliseconds) / part))
        return end > now ? end : nil
    }
}
