internal import Glibc
internal import MusterAgent
internal import MusterModel

/// The file with the secret that the brokers share. It is read for each call, so a changed cookie needs
/// no restart.
package struct ErlangCookie: Sendable {
    package let path: String

    package init(path: String) { self.path = path }

    /// The cookie of the user who owns the broker's data, as Erlang finds it.
    package init(ofOwner data: String) {
        var state = stat()
        let owner = stat(data, &state) == 0 ? state.st_uid : geteuid()
        var home: String?
        if owner == geteuid() { home = getenv("HOME").map { String(cString: $0) } }
        path = (home ?? Self.home(of: owner) ?? "/var/lib/rabbitmq") + "/.erlang.cookie"
    }

    private static func home(of user: uid_t) -> String? {
        var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
        var text = [CChar](repeating: 0, count: 16 * 1024)
        guard getpwuid_r(user, &entry, &text, text.count, &found) == 0, found != nil else {
            return nil
        }
        return String(cString: entry.pw_dir)
    }

    /// Whether the file has the name that Erlang looks for, and permissions that Erlang refuses.
    package var isTooOpenForErlang: Bool {
        var state = stat()
        return path.hasSuffix("/.erlang.cookie") && stat(path, &state) == 0
            && state.st_mode & 0o077 != 0
    }

    /// The first line of the file. As for Erlang, all its spaces belong to the cookie.
    func read() throws(ErlangProblem) -> String {
        let bytes: [UInt8]
        do throws(LocalProblem) {
            bytes = try LocalFile.content(of: path, max: 4096)
        } catch {
            throw .refused("the cookie cannot be read: \(error)")
        }
        let cookie = bytes.prefix { $0 >= 0x20 }
        let isValid = bytes.dropFirst(cookie.count).allSatisfy { $0 <= 0x20 }
        guard !cookie.isEmpty, cookie.count <= 255, isValid, cookie.allSatisfy({ $0 < 0x7F }) else {
            throw .refused("\(path) holds no cookie of Erlang")
        }
        return String(decoding: cookie, as: UTF8.self)
    }
}
