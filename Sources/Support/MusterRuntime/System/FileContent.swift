internal import Glibc

/// Reads files and pipes. A caller with a limit asks for one byte more, and so sees whether there is too much.
package enum FileContent {
    /// The bytes up to the end, but at most `count`.
    package static func read(_ path: String, upTo count: Int) throws(SystemError) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .last }
        defer { close(descriptor) }
        return try read(from: descriptor, upTo: count)
    }

    /// The same for an open file, from its present position.
    package static func read(from descriptor: Int32, upTo count: Int) throws(SystemError) -> [UInt8]
    {
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: min(count, 16 << 10))
        while bytes.count < count {
            let found = Glibc.read(descriptor, &chunk, min(chunk.count, count - bytes.count))
            if found == 0 { break }
            if found > 0 {
                bytes += chunk[..<found]
            } else if errno != EINTR {
                throw .last
            }
        }
        return bytes
    }
}
