internal import MusterModel
internal import MusterWire

/// The agent's local journal: the commands that it has begun, one line with a checksum for each
/// note, in the data directory of the node.
///
/// A note counts when it is durable. An incomplete line at the end, left by a crash or a full disk,
/// is removed. A damaged line in the middle is skipped and counted; its command belongs to an
/// earlier start, so it must not be started. A large file is rewritten with the entries that still
/// matter. Only one thread at a time may use it.
package struct LocalJournal {
    /// The result of all notes.
    package private(set) var memory = AgentMemory()
    /// Damaged lines in the middle of the file.
    package private(set) var damaged = 0
    package private(set) var file: LocalFile
    /// The end of the last complete line.
    package private(set) var length = 0
    private var compactAt: Int
    /// Whether the folder durably contains the file.
    private var isKept = false
    private let keepNames: @Sendable (String) throws(LocalProblem) -> Void

    /// - Parameters:
    ///   - compactAt: the size in bytes from which the file is rewritten.
    ///   - keepNames: makes the list of files in a folder durable.
    package init(
        _ path: String, compactAt: Int = 256 * 1024,
        keepNames: @escaping @Sendable (String) throws(LocalProblem) -> Void = LocalFile.keepNames
    ) throws(LocalProblem) {
        self.compactAt = compactAt
        self.keepNames = keepNames
        file = try LocalFile.open(path)
        try keep()
        let bytes = try file.readAll(max: 64 << 20)
        let content = Content(bytes)
        (memory, damaged, length) = (content.memory, content.damaged, content.length)
        if length < bytes.count { try file.cut(to: length) }
    }

    /// The lines for these notes.
    package static func lines(_ notes: [AgentNote]) -> [UInt8] {
        notes.flatMap { SummedLine.encode($0) }
    }

    /// Writes notes durably, all or none.
    ///
    /// - Throws: an error if there is no space or the disk fails. Nothing was written, and the next
    ///   call tries again.
    package mutating func append(_ notes: [AgentNote]) throws(LocalProblem) {
        let bytes = Self.lines(notes)
        try keep()
        do {
            try file.write(bytes, at: length)
        } catch {
            // The rest is an incomplete or unconfirmed line. The next write starts at the same
            // position, and opening the file removes it.
            try? file.cut(to: length)
            throw error
        }
        length += bytes.count
        for note in notes { memory.fold(note) }
    }

    /// Rewrites the file if it has grown.
    ///
    /// - Throws: an error if this failed. The old or the new file remains valid.
    package mutating func compact() throws(LocalProblem) {
        guard length > compactAt else { return }
        memory.forgetOld()
        let bytes = Self.lines(memory.notes)
        // Whatever happens, the next attempt waits until the file has grown again.
        compactAt = max(compactAt, 2 * bytes.count)
        file = try LocalFile.replace(file.path, with: bytes)
        length = bytes.count
        isKept = false
        try keep()
    }

    /// Makes durable that the folder contains the new file. Before that, a crash may restore the
    /// old file, so no note that is only in the new one may be confirmed.
    private mutating func keep() throws(LocalProblem) {
        if isKept { return }
        try keepNames(file.path)
        isKept = true
    }
}

extension LocalJournal {
    /// The content of a local journal.
    package struct Content {
        /// The result of all notes.
        package private(set) var memory = AgentMemory()
        /// Damaged lines in the middle.
        package private(set) var damaged = 0
        /// The end of the last complete line.
        package private(set) var length = 0

        package init(_ bytes: [UInt8]) {
            let reader = JSONReader()
            var start = 0
            var unreadable = 0
            while let end = bytes[start...].firstIndex(of: UInt8(ascii: "\n")) {
                // A complete line of an unknown kind was written by a newer program and is skipped
                // like a damaged one.
                if let note: AgentNote = SummedLine.decode(bytes[start...end], reader) {
                    memory.fold(note)
                    damaged += unreadable
                    unreadable = 0
                    length = end + 1
                } else {
                    unreadable += 1
                }
                start = end + 1
            }
        }
    }
}
