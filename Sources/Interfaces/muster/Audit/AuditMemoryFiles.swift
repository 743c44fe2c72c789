import MusterCommandLine
import MusterDisk
import MusterLog
import MusterModel
import MusterRuntime

/// Keeps the `AuditMemory` of a log in the user's state folder, with one file for each place of the log.
///
/// A file is named after the place, and not after the journal's header. Otherwise a journal that was replaced as
/// a whole would look like a first visit. A folder that cannot be used causes a warning, and no error.
struct AuditMemoryFiles {
    private let places: [String]
    private let call: Invocation
    /// Nil if the user has no state folder.
    private let folder: String?

    private static let bytesMax = 1 << 30

    init(of log: any EventLog, _ call: Invocation) async throws {
        places = try await log.places()
        self.call = call
        func absolute(_ variable: String) -> String? {
            call.context.environment[variable].flatMap { $0.hasPrefix("/") ? $0 : nil }
        }
        let state = absolute("XDG_STATE_HOME") ?? absolute("HOME").map { $0 + "/.local/state" }
        folder = state.map { $0 + "/muster/audits" }
    }

    /// - Throws: an error if a file is damaged, because it may have had a head that the journal lacks.
    func recall() throws(CommandError) -> AuditMemory {
        var memory = AuditMemory()
        for (_, path) in files {
            let bytes: [UInt8]?
            do {
                bytes = try LocalFile.read(path, max: Self.bytesMax)
            } catch {
                call.output.note("warning: earlier audits cannot be recalled: \(error.description)")
                continue
            }
            guard let bytes else { continue }
            guard let stored = AuditMemory(bytes) else {
                throw CommandError(
                    .failed, "the file \(path), which has the heads of earlier audits, is damaged",
                    advice: "restore it, or move it away to begin with a first audit")
            }
            memory.formUnion(stored)
        }
        return memory
    }

    /// Changes the files as they are now, because another audit may have written them since `recall`.
    func update(_ change: (inout AuditMemory) -> Void) {
        if places.isEmpty { return }
        do throws(LocalProblem) {
            guard let folder else { throw LocalProblem("the user has no home folder") }
            try LocalFile.makeFolder(folder)
            for (place, path) in files {
                let bytes = try LocalFile.read(path, max: Self.bytesMax)
                var memory = bytes.flatMap { AuditMemory($0) } ?? AuditMemory()
                change(&memory)
                try LocalFile.replaceAlone(path, with: Array(memory.text(about: place).utf8))
                try LocalFile.keepNames(of: path)
            }
        } catch {
            call.output.note(
                """
                warning: this audit is not remembered: \(error.description); set XDG_STATE_HOME to a \
                folder that can be written
                """)
        }
    }

    private var files: [(place: String, path: String)] {
        guard let folder else { return [] }
        return places.map { ($0, "\(folder)/\(SHA256.hash(of: Array($0.utf8)))") }
    }
}
