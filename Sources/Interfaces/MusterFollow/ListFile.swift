import Glibc
import MusterDisk

/// A file that another program reads. That program sees the old content or the new one, never a part.
struct ListFile: Sendable {
    /// New content beside the file, under a name that no pattern such as `*.conf` matches.
    struct Draft: Sendable {
        let path: String
        fileprivate let target: String

        func commit() throws(LocalProblem) { try LocalFile.move(path, to: target) }
        func discard() { unlink(path) }
    }

    let path: String

    private static let bytesMax = 1 << 30

    /// Nil if the file does not exist.
    func content() throws(LocalProblem) -> [UInt8]? { try LocalFile.read(path, max: Self.bytesMax) }

    /// The draft has the mode and the owner of the file. A symbolic link stays, and its target is replaced.
    func draft(_ bytes: [UInt8]) throws(LocalProblem) -> Draft {
        var old = stat()
        let exists = stat(path, &old) == 0
        let target = exists ? try LocalFile.resolve(path) : path
        let name = target.split(separator: "/").last ?? ""
        let unique = String(UInt64.random(in: 0 ... .max), radix: 16)
        let draft = Draft(
            path: "\(LocalFile.folder(of: target))/.\(name).\(unique).new", target: target)
        do throws(LocalProblem) {
            let file = try LocalFile.open(draft.path)
            // Only root can give a file away. Any other user has to be allowed to replace it, and then owns it.
            if exists, fchown(file.descriptor, old.st_uid, old.st_gid) != 0 {
                _ = fchown(file.descriptor, .max, old.st_gid)
            }
            if fchmod(file.descriptor, exists ? old.st_mode & 0o7777 : 0o644) != 0 {
                throw .last(path)
            }
            try file.write(bytes, at: 0)
        } catch {
            draft.discard()
            throw error
        }
        return draft
    }
}
