internal import Glibc
internal import MusterRuntime

/// Finds what is wrong with the first line of a script. The system only says that a file does not
/// exist, although the script does.
enum HookScript {
    /// Why the script cannot be run, as a part of a sentence; nil if nothing is wrong with its
    /// first line, or if it is no script.
    static func fault(of path: String) -> String? {
        // The system reads no more of the line either. If the file cannot be read, its own error says so.
        (try? FileContent.read(path, upTo: 256)).flatMap { fault(of: $0, path) }
    }

    private static func fault(of bytes: [UInt8], _ path: String) -> String? {
        if bytes.isEmpty { return "it is empty" }
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) || bytes.starts(with: [0xFF, 0xFE]) {
            return "it begins with a byte order mark; save it as UTF-8 without one"
        }
        guard bytes.starts(with: Array("#!".utf8)) else { return nil }
        let line = bytes.dropFirst(2).prefix { $0 != UInt8(ascii: "\n") }
        if line.last == UInt8(ascii: "\r") {
            // Without a backslash, which logs would double.
            return "it has Windows line ends; remove them with `sed -i 's/[[:cntrl:]]$//' \(path)`"
        }
        let words = line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
        guard let interpreter = words.first.map({ String(decoding: $0, as: UTF8.self) }) else {
            return "its first line names no program after #!"
        }
        if access(interpreter, F_OK) != 0, errno == ENOENT || errno == ENOTDIR {
            return "its first line names \(EscapedText(interpreter).text), which does not exist"
        }
        return nil
    }
}
