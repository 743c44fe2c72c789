internal import Dispatch
internal import Glibc
internal import MusterLog
internal import MusterModel
internal import MusterRuntime

/// An open backup file. Its calls block, so they run on its own queue. Pointers are borrowed for a call.
final class BackupFile: Sendable {
    /// What a file contains.
    struct Content: Sendable {
        var head = BackupHead()
        /// In the order of their offsets.
        var blocks: [TopicPartition: [BackupBlock]] = [:]
    }

    let path: String
    private let descriptor: Int32
    private let queue = DispatchQueue(label: "muster.backup")

    /// - Parameter isWritten: whether to create the file if it is missing, and to lock it.
    init(_ path: String, isWritten: Bool) throws(BackupError) {
        // Opening a pipe must not wait for its other end.
        let flags = (isWritten ? O_RDWR | O_CREAT : O_RDONLY) | O_CLOEXEC | O_NONBLOCK
        let descriptor = open(path, flags, 0o600)
        guard descriptor >= 0 else { throw .system(path, errno) }
        (self.path, self.descriptor) = (path, descriptor)
        guard Self.isOrdinary(path) else { throw .foreign(path) }
        if isWritten, flock(descriptor, LOCK_EX | LOCK_NB) != 0 { throw .busy(path) }
    }

    deinit { close(descriptor) }

    /// Lets the next writer in. Closing would do that too late: the queue still holds the file for
    /// a moment after its last answer, and so does a child process that is being started.
    func unlock() { flock(descriptor, LOCK_UN) }

    private static func isOrdinary(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }

    /// Whether a file begins like a backup. A pipe is not opened, because it can be read only once.
    static func isBackup(_ path: String) -> Bool {
        // The reader of exports reports why a file cannot be read.
        guard isOrdinary(path), let file = try? BackupFile(path, isWritten: false),
            let start = try? file.read(BackupHead.signature.count, at: 0)
        else { return false }
        return start == BackupHead.signature
    }

    // MARK: Reading

    /// Reads the descriptions of all blocks; nil if the file is empty.
    func content() async throws(BackupError) -> Content? {
        try await queue.answer { [self] () throws(BackupError) -> Content? in
            let start = try read(BackupHead.size, at: 0)
            if start.isEmpty { return nil }
            var content = Content(head: try BackupHead(start, of: path))
            guard try read(1, at: content.head.length - 1).count == 1 else { throw .cut(path) }
            var found = BackupHead()
            while found.length < content.head.length {
                let bytes = try read(BackupBlock.descriptionSize, at: found.length)
                guard let block = BackupBlock(bytes, at: found.length) else {
                    throw .damaged(path, byte: found.length)
                }
                found.take(block)
                content.blocks[block.place, default: []].append(block)
            }
            guard (found.digest, found.length) == (content.head.digest, content.head.length) else {
                throw .damaged(path, byte: nil)
            }
            return content
        }
    }

    func records(
        of block: BackupBlock, from offset: Offset = .zero
    ) async throws(BackupError) -> RecordBatch {
        try await queue.answer { [self] () throws(BackupError) -> RecordBatch in
            let bytes = try read(block.length, at: block.start)
            guard let batch = block.records(in: bytes, from: offset) else {
                throw .damaged(path, byte: block.start)
            }
            return batch
        }
    }

    /// Reads these blocks, to find damage.
    func check(_ blocks: some Sequence<BackupBlock>) async throws(BackupError) {
        for block in blocks { _ = try await records(of: block) }
    }

    /// Fewer bytes at the end of the file.
    private func read(_ count: Int, at start: Int) throws(BackupError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        var done = 0
        while done < count {
            let size = bytes[done...].withUnsafeMutableBytes {
                pread(descriptor, $0.baseAddress, $0.count, start + done)
            }
            if size == 0 { break }
            guard size > 0 || errno == EINTR else { throw .system(path, errno) }
            done += max(0, size)
        }
        bytes.removeLast(count - done)
        return bytes
    }

    // MARK: Writing

    /// Writes a block. It counts only after `commit`.
    func append(_ draft: BackupBlock.Draft, at start: Int) async throws(BackupError) -> BackupBlock
    {
        try await queue.answer { [self] () throws(BackupError) -> BackupBlock in
            let (block, bytes) = draft.finish(at: start)
            try write(bytes, at: start)
            return block
        }
    }

    /// Makes the blocks durable, and then the head that names them. Drops all other bytes.
    func commit(_ head: BackupHead) async throws(BackupError) {
        try await queue.answer { [self] () throws(BackupError) in
            guard fsync(descriptor) == 0 else { throw .system(path, errno) }
            try write(head.bytes, at: 0)
            guard ftruncate(descriptor, head.length) == 0, fsync(descriptor) == 0 else {
                throw .system(path, errno)
            }
            let name = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
            let folder = open(name, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
            // A user may have the permission to write to a folder, but not to read it.
            guard folder >= 0 else { return }
            fsync(folder)
            close(folder)
        }
    }

    private func write(_ bytes: [UInt8], at start: Int) throws(BackupError) {
        var done = 0
        while done < bytes.count {
            let size = bytes[done...].withUnsafeBytes {
                pwrite(descriptor, $0.baseAddress, $0.count, start + done)
            }
            guard size >= 0 || errno == EINTR else { throw .system(path, errno) }
            done += max(0, size)
        }
    }
}
