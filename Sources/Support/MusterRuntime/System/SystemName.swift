import Glibc

/// The names of this machine and its user.
package enum SystemName {
    /// The host name; empty if the machine has none.
    package static var host: String {
        var bytes = [CChar](repeating: 0, count: 256)
        guard gethostname(&bytes, bytes.count - 1) == 0 else { return "" }
        return bytes.withUnsafeBytes { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }

    /// The name of the user who runs this process; `uid-` and the number if the system has no name.
    package static var user: String {
        var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
        var bytes = [CChar](repeating: 0, count: 16 * 1024)
        let code = getpwuid_r(getuid(), &entry, &bytes, bytes.count, &found)
        guard code == 0, found != nil, let name = entry.pw_name else { return "uid-\(getuid())" }
        return String(cString: name)
    }
}
