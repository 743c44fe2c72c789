import Glibc
import MusterLog

extension LogFile {
    /// The absolute path as it was given, and the same without symbolic links. So neither another name of the
    /// file nor another target of a link makes it a new log.
    func places() throws(LogError) -> [String] {
        let whole = path.hasPrefix("/") ? path : try resolved(".") + "/" + path
        let given = "/" + whole.split(separator: "/").filter { $0 != "." }.joined(separator: "/")
        return Set([given, try resolved(path)]).sorted().map { "sqlite:" + $0 }
    }

    private func resolved(_ path: String) throws(LogError) -> String {
        // The C library allocates the path. It is freed here.
        guard let real = realpath(path, nil) else {
            throw .missing(log: url, reason: String(cString: strerror(errno)))
        }
        defer { free(real) }
        return String(cString: real)
    }
}
