import Glibc
import MusterAgent

extension LocalFile {
    /// The bytes in a tree, and one for each name. What vanishes meanwhile does not count.
    static func size(ofTree path: String) -> UInt64 {
        var state = stat()
        guard lstat(path, &state) == 0 else { return 0 }
        guard state.st_mode & S_IFMT == S_IFDIR else { return 1 + UInt64(clamping: state.st_size) }
        // The copy may have renamed the folder.
        let inside = (try? names(in: path)) ?? []
        return inside.reduce(1) { $0 + size(ofTree: "\(path)/\($1)") }
    }

    /// Makes all files and folders of a tree durable. It follows no link.
    static func keepTree(_ path: String) throws(LocalProblem) {
        var state = stat()
        guard lstat(path, &state) == 0 else { throw .last(path) }
        let type = state.st_mode & S_IFMT
        guard type == S_IFDIR || type == S_IFREG else { return }
        for name in type == S_IFDIR ? try names(in: path) : [] { try keepTree("\(path)/\(name)") }
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW)
        guard descriptor >= 0 else { throw .last(path) }
        defer { close(descriptor) }
        if fsync(descriptor) != 0 { throw .last(path) }
    }
}
