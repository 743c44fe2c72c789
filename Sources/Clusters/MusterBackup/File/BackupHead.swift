internal import MusterLog
internal import MusterModel

/// The start of a backup file. It is written last, so it names only blocks that are durable.
struct BackupHead: Sendable {
    /// The length of the file. More bytes are left from an interrupted run.
    var length = size
    /// When the backup was last continued; zero before its first run has ended.
    var taken = Timestamp.zero
    /// The number of partitions in the journal's header.
    var partitions: Int32 = 0
    var hasInputs = false
    /// The hash of the descriptions of all blocks, in order.
    var digest = Hash.zero

    static let size = 16 * Words.size
    /// Far more than a log of Muster has.
    static let partitionsMax: Int32 = 10_000
    private static let format: UInt64 = 1

    /// The first bytes of every backup.
    static let signature: [UInt8] = {
        var bytes: [UInt8] = []
        bytes.add(Words.skippable(size - Words.size))
        return bytes + "muster backup\n\0\0".utf8
    }()

    init() {}

    /// - Parameter bytes: the start of the file.
    init(_ bytes: [UInt8], of path: String) throws(BackupError) {
        guard bytes.starts(with: Self.signature) else { throw .foreign(path) }
        guard bytes.count == Self.size else { throw .cut(path) }
        var words = Words(bytes, from: Self.signature.count)
        let format = words.next()
        (length, taken) = (Int(clamping: words.next()), words.time())
        (partitions, hasInputs, digest) = (Int32(words.size()), words.next() == 1, words.hash())
        let sum = SHA256.hash(of: Array(bytes[..<words.place]))
        guard words.hash() == sum, length >= Self.size, partitions <= Self.partitionsMax else {
            throw .damaged(path, byte: 0)
        }
        guard format == Self.format else { throw .newer(path) }
    }

    var bytes: [UInt8] {
        var bytes = Self.signature
        bytes.add(Self.format)
        bytes.add(size: length)
        bytes.add(taken)
        bytes.add(size: Int(partitions))
        bytes.add(size: hasInputs ? 1 : 0)
        bytes.add(digest)
        bytes.add(SHA256.hash(of: bytes))
        return bytes
    }

    /// Counts the block that follows the known ones.
    mutating func take(_ block: BackupBlock) {
        var bytes = block.description
        bytes.add(digest)
        digest = SHA256.hash(of: bytes)
        length += block.length
    }
}
