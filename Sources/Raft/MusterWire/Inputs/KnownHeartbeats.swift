package import MusterModel

/// A heartbeat with its bytes.
package final class KnownHeartbeat: Sendable {
    let document: [UInt8]
    package let cluster: ClusterID
    package let heartbeat: Heartbeat

    init(document: [UInt8], cluster: ClusterID, heartbeat: Heartbeat) {
        self.document = document
        self.cluster = cluster
        self.heartbeat = heartbeat
    }
}

/// A cache of the last heartbeats, by their bytes. An idle node repeats the same heartbeat, which
/// is then parsed only once.
///
/// A heartbeat replaces another one with the same hash. The bytes are always compared. The cache begins
/// small, and gets its full size when it has noted as many heartbeats as it has slots.
struct KnownHeartbeats {
    private var slots = [KnownHeartbeat?](repeating: nil, count: 1 << 8)
    private var noted = 0

    private static let slotsMax = 1 << 15

    /// Longer heartbeats contain the progress of copies and are rarely repeated.
    private static let bytesMax = 512

    func find(_ document: UnsafeRawBufferPointer) -> KnownHeartbeat? {
        guard document.count <= Self.bytesMax, let start = document.baseAddress,
            let known = slots[slot(of: document)], known.document.count == document.count
        else { return nil }
        let isSame = known.document.withUnsafeBufferPointer { bytes in
            bytes.baseAddress.map {
                JSONText.areEqual($0, start.assumingMemoryBound(to: UInt8.self), bytes.count)
            }
        }
        return isSame ?? false ? known : nil
    }

    mutating func note(_ message: InputMessage, of document: UnsafeRawBufferPointer) {
        guard document.count <= Self.bytesMax, case .heartbeat(let heartbeat) = message.content
        else { return }
        noted += 1
        if noted == slots.count, slots.count < Self.slotsMax {
            slots = Array(repeating: nil, count: Self.slotsMax)
        }
        slots[slot(of: document)] = KnownHeartbeat(
            document: [UInt8](document), cluster: message.cluster, heartbeat: heartbeat)
    }

    /// Hashes eight bytes at a time, the last ones with an overlap. The upper bits depend on all
    /// bytes. Collisions only cost time.
    private func slot(of document: UnsafeRawBufferPointer) -> Int {
        guard document.count >= 8 else { return 0 }
        var hash = UInt64(document.count)
        func mix(_ offset: Int) {
            let word = document.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            hash = (hash ^ word) &* 0x9E37_79B9_7F4A_7C15
        }
        for offset in stride(from: 0, to: document.count - 8, by: 8) { mix(offset) }
        mix(document.count - 8)
        return Int(truncatingIfNeeded: hash >> (64 - slots.count.trailingZeroBitCount))
    }
}
