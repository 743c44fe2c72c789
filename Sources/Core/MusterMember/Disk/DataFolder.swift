internal import Dispatch
internal import MusterDisk
internal import MusterRuntime
internal import MusterValues
internal import Synchronization

/// The files `muster-…` in the data directory of a node, which this process has locked.
///
/// Each call waits for the disk on a queue, even if its task is cancelled. Errors are
/// `ClientError.folder`.
final class DataFolder: Sendable {
    enum File: String, CaseIterable {
        case node = "muster-node"
        case data = "muster-data"
        case copy = "muster-copy"
        case list = "muster-list"
        case lock = "muster-lock"
    }

    let path: String
    /// Nil after the release.
    private let lock = Mutex<LocalFile?>(nil)

    private let queue = DispatchQueue(label: "muster.folder")

    private static let fileBytesMax = 64 * 1024

    private init(_ path: String) { self.path = path }

    deinit { release() }

    /// Locks the directory, and creates it if necessary.
    ///
    /// - Throws: an error if it is in use, or has a damaged identity.
    static func open(_ path: String) async throws -> DataFolder {
        let folder = try await onDisk(DispatchQueue(label: "muster.folder")) {
            try LocalFile.makeFolder(path)
            let folder = DataFolder(try LocalFile.resolve(path))
            try folder.takeLock()
            return folder
        }
        _ = try await folder.mark()
        return folder
    }

    /// Whether a node of a cluster has used the directory.
    static func hasIdentity(_ path: String) -> Bool {
        LocalFile.exists("\(path)/\(File.node.rawValue)")
    }

    func release() { lock.withLock { $0.take() }?.unlock() }

    /// The identity is never guessed: with a wrong disk or start, messages of a dead node could count.
    ///
    /// - Returns: nil if the directory has none.
    func mark() async throws -> DiskMark? {
        guard let line = try await read(.node) else { return nil }
        guard let mark: DiskMark = SummedLine.decode(line[...]) else {
            throw ClientError.folder(
                "\(name(.node)) is damaged: restore it with the data beside it, or give the node an empty directory"
            )
        }
        return mark
    }

    /// - Returns: true if the directory was emptied or replaced, or another file system is there now.
    func lockAgainIfDisplaced() async throws -> Bool {
        try await Self.onDisk(queue) { [self] in
            if lock.withLock({ $0?.isDisplaced }) == false { return false }
            release()
            try takeLock()
            return true
        }
    }

    /// Nil if the file does not exist.
    func read(_ file: File) async throws -> [UInt8]? {
        try await Self.onDisk(queue) { [name = name(file)] in
            try LocalFile.read(name, max: Self.fileBytesMax)
        }
    }

    /// Durably replaces a file. After a crash, the old or the new content exists completely.
    func replace(_ file: File, with bytes: [UInt8]) async throws {
        try await Self.onDisk(queue) { [name = name(file)] in
            _ = try LocalFile.replace(name, with: bytes)
            try LocalFile.keepNames(of: name)
        }
    }

    private func name(_ file: File) -> String { "\(path)/\(file.rawValue)" }

    private func takeLock() throws(LocalProblem) {
        let file = try LocalFile.open(name(.lock))
        guard file.lock() else {
            throw LocalProblem("\(path) is in use by another process: one node has one process")
        }
        lock.withLock { $0 = file }
    }

    private static func onDisk<Value: Sendable>(
        _ queue: DispatchQueue, _ body: @escaping @Sendable () throws -> Value
    )
        async throws -> Value
    {
        do {
            return try await queue.answer(body)
        } catch {
            throw ClientError.folder("\(error)")
        }
    }
}
