import CLibrdkafka
import Glibc
import MusterLog
import MusterRuntime

/// Tells whether a file was changed or replaced.
struct FileStamp: Equatable, Sendable {
    let path: String
    /// False for a folder, a pipe, and a file that does not exist.
    let isRegular: Bool
    let isFolder: Bool
    private let numbers: [Int]

    init(_ path: String) {
        var status = stat()
        self.path = path
        isRegular = stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
        isFolder = status.st_mode & S_IFMT == S_IFDIR
        numbers = [
            Int(truncatingIfNeeded: status.st_ino), status.st_size, status.st_ctim.tv_sec,
            status.st_ctim.tv_nsec,
        ]
    }
}

/// Reads the files that settings name, and keeps copies in memory for librdkafka. So a client that is
/// created while somebody writes a file still gets the content that has worked.
package struct SettingFiles: Sendable {
    /// The files as they were when they were read.
    private(set) var stamps: [FileStamp] = []
    private var copies: [Copy] = []

    private final class Copy: Sendable {
        let descriptor = muster_memory_file()
        var path: String { "/proc/self/fd/\(descriptor)" }

        deinit { close(descriptor) }
    }

    private static let bytesMax = 4 << 20

    package init() {}

    /// - Parameter property: the one that names the file; nil for the properties file.
    mutating func read(_ path: String, of property: String?) throws(LogError) -> [UInt8] {
        let stamp = FileStamp(path)
        if stamp.isRegular { stamps.append(stamp) }
        let bytes: [UInt8]
        do {
            bytes = try FileContent.read(path, upTo: Self.bytesMax + 1)
        } catch {
            throw .badProperty(property, reason: "\(path): \(error)")
        }
        guard bytes.count <= Self.bytesMax else {
            throw .badProperty(property, reason: "\(path) is larger than \(Self.bytesMax) bytes")
        }
        return bytes
    }

    /// The path of a file with this content. It exists as long as this value.
    mutating func keep(_ bytes: [UInt8], for property: String) throws(LogError) -> String {
        let copy = Copy()
        guard write(copy.descriptor, bytes, bytes.count) == bytes.count,
            access(copy.path, R_OK) == 0
        else {
            throw .badProperty(
                property,
                reason: "no copy can be kept in /proc/self/fd: \(String(cString: strerror(errno)))")
        }
        copies.append(copy)
        return copy.path
    }

    func isCopy(_ path: String) -> Bool { copies.contains { $0.path == path } }
}
