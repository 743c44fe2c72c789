internal import Glibc

/// The temporary folder of a check.
package struct CheckFolder: Sendable {
    package let path: String

    /// Creates a folder that only this user can read.
    package init(in place: String) throws(LocalProblem) {
        var template = Array((place + "/muster-check-XXXXXX").utf8CString)
        guard mkdtemp(&template) != nil else { throw .last(place) }
        // Processes and hooks see the path without symbolic links.
        path = try LocalFile.resolve(
            String(decoding: template.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self))
    }

    /// Deletes the folder with its content.
    package func remove() throws(LocalProblem) { try LocalFile.remove(path) }
}
