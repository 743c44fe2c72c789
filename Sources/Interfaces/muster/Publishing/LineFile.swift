import Dispatch
import Glibc
import MusterCommandLine
import MusterReading
import MusterRuntime
import MusterViews
import MusterWire

/// Reads the lines of a file or of standard input as UTF-8, as `SavedText` converts them.
///
/// A read may block forever, so it runs on its own queue and not on a thread of the cooperative
/// pool. The buffer belongs to a single call of `read`.
final class LineFile: Sendable {
    /// The name in messages: the path, or `standard input`.
    let name: String
    /// The length of the file in bytes; nil for a pipe or a terminal.
    let length: Int64?
    private let descriptor: Int32
    private let isStandardInput: Bool
    private let content: Content
    private let queue = DispatchQueue(label: "muster.lines")

    struct Content {
        fileprivate let bytesMax: Int
        /// The advice for a line that is too long.
        fileprivate let advice: EscapedText

        static let events = Content(
            bytesMax: 1 << 20, advice: "an event has at most 65,536 bytes, and is on one line")
        /// Journal records. Escaped quotes may make them longer.
        static let records = Content(
            bytesMax: JournalRecord.bytesMax * 3,
            advice: "write each record on a separate line")
    }

    /// - Parameter path: `-` is standard input.
    init(_ path: String, of content: Content = .events) throws(CommandError) {
        self.content = content
        isStandardInput = path == "-"
        name = isStandardInput ? "standard input" : path
        descriptor = isStandardInput ? 0 : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw FileProblem.ofSystem.commandError(path) }
        var status = stat()
        let isFile = fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
        length = isFile ? Int64(status.st_size) : nil
    }

    deinit { if !isStandardInput { close(descriptor) } }

    var isRepeatable: Bool { length != nil }

    func rewind() { lseek(descriptor, 0, SEEK_SET) }

    /// Passes the lines to `body` in order, with their numbers from 1.
    func read(_ body: (_ line: [UInt8], _ number: Int) async throws -> Void) async throws {
        if let (line, number) = try await readEndedLines(body) { try await body(line, number) }
    }

    /// The same, except for a last line without a line end, which it returns.
    func readEndedLines(
        _ body: (_ line: [UInt8], _ number: Int) async throws -> Void
    ) async throws -> (line: [UInt8], number: Int)? {
        var rest: [UInt8] = []
        var number = 0
        var text = SavedText()
        var isOver = false
        while !isOver {
            let bytes = try await queue.answer { [self] () throws(CommandError) in try readChunk() }
            isOver = bytes.isEmpty
            let chunk = isOver ? text.end() : text.take(bytes)
            if number == 0, rest.isEmpty, chunk.prefix(2).contains(0) {
                throw CommandError(.failed, "\(name) has \(SavedText.zeroBytes)")
            }
            var start = chunk.startIndex
            while let end = chunk[start...].firstIndex(of: UInt8(ascii: "\n")) {
                number += 1
                try await body(rest + chunk[start..<end], number)
                rest = []
                start = end + 1
            }
            if number == 0, chunk.dropLast().contains(UInt8(ascii: "\r")) {
                throw CommandError(
                    .failed, "the lines of \(name) end with a carriage return alone",
                    advice: "save it with the line ends LF or CRLF")
            }
            rest += chunk[start...]
            if rest.count > content.bytesMax {
                let limit = content.bytesMax
                throw CommandError(
                    .failed, "\(name):\(number + 1): the line is longer than \(limit) bytes",
                    advice: content.advice)
            }
        }
        return rest.isEmpty ? nil : (rest, number + 1)
    }

    private static let chunkSize = 1 << 16

    private func readChunk() throws(CommandError) -> [UInt8] {
        var count = 0
        let bytes = [UInt8](unsafeUninitializedCapacity: Self.chunkSize) { buffer, filled in
            repeat {
                count = Glibc.read(descriptor, buffer.baseAddress, Self.chunkSize)
            } while count < 0 && errno == EINTR
            filled = max(0, count)
        }
        if count >= 0 { return bytes }
        throw FileProblem.failed(String(cString: strerror(errno))).commandError(name)
    }
}
