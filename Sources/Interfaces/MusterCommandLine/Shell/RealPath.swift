internal import Glibc
internal import MusterRuntime

/// Finds programs and files by their real paths.
package enum RealPath {
    /// The path of a program on the `PATH`.
    ///
    /// - Parameter package: the Debian package with the program.
    package static func of(
        program: String, package: String, _ environment: [String: String]
    ) throws(CommandError) -> String {
        guard let path = search(program, environment) else {
            throw CommandError(
                .failed, "there is no program \(program)",
                advice: "install it, on Debian with: apt-get install \(package)")
        }
        return try of(path)
    }

    /// Where a shell would find a program, with its links; nil if there is none that may be run.
    package static func search(_ program: String, _ environment: [String: String]) -> String? {
        let folders = (environment["PATH"] ?? "/usr/bin:/bin").split(separator: ":")
        let paths = program.contains("/") ? [program] : folders.map { "\($0)/\(program)" }
        return paths.first { access($0, X_OK) == 0 }
    }

    /// The path without symbolic links.
    package static func of(_ path: String) throws(CommandError) -> String {
        // The C library allocates the path. It is freed here.
        guard let real = realpath(path, nil) else {
            throw FileProblem.failed(String(cString: strerror(errno))).commandError(path)
        }
        defer { free(real) }
        return String(cString: real)
    }
}
