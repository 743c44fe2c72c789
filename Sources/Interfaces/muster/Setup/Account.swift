import Glibc
import MusterAgent
import MusterCommandLine
import MusterRuntime

/// A user of this machine, with the user's primary group.
struct Account {
    let name: String
    let user: uid_t
    let group: gid_t

    init(id: uid_t) throws(CommandError) { try self.init(getpwuid(id)?.pointee, "\(id)") }

    init(name: String) throws(CommandError) { try self.init(getpwnam(name)?.pointee, name) }

    /// The entry belongs to the C library, and is valid until the next look-up.
    private init(_ entry: passwd?, _ wanted: String) throws(CommandError) {
        guard let entry else {
            throw CommandError(
                .notFound, "the server's user \(wanted) does not exist on this machine",
                advice: "install the server's package, or create the user")
        }
        (name, user, group) = (String(cString: entry.pw_name), entry.pw_uid, entry.pw_gid)
    }

    /// Makes this user the owner of a file or folder. A link is not followed.
    func own(_ path: String) throws(LocalProblem) {
        if lchown(path, user, group) != 0 { throw .last(path) }
    }
}
