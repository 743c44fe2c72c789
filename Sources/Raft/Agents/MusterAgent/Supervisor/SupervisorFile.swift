internal import Glibc

/// A file with variables, `NAME=VALUE`, that an agent or its `ServerSupervisor` has written.
///
/// Its heading proves that. A file without the heading is never obeyed, replaced or removed.
package struct SupervisorFile: Sendable {
    package let path: String
    private let heading: [UInt8]

    /// - Parameter heading: the first line, which says what the file is.
    package init(_ path: String, heading: String) {
        self.path = path
        self.heading = Array((heading + "\n").utf8)
    }

    /// Nil if there is no such file with the heading.
    package var variables: [String]? {
        // What cannot be read is not proved to be such a file.
        guard let bytes = try? LocalFile.read(path, first: 64 << 10), bytes.starts(with: heading)
        else { return nil }
        return bytes.dropFirst(heading.count).split(separator: 0).map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    /// Fails if the file of somebody else has this name.
    func checkName() throws(LocalProblem) {
        if try LocalFile.status(of: path) != nil, variables == nil {
            throw LocalProblem("\(path) is not a file of the agent; move it away")
        }
    }

    /// Creates or replaces the file at once.
    package func write(_ variables: [String]) throws(LocalProblem) {
        try checkName()
        try LocalFile.replaceAlone(path, with: heading + variables.joined(separator: "\0").utf8)
    }

    /// - Returns: whether the file was there, and is removed.
    @discardableResult
    package func remove() -> Bool { variables != nil && unlink(path) == 0 }
}
