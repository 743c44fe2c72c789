extension LocalFile {
    /// The content of a file.
    ///
    /// - Throws: an error of the kind `name` if the file does not exist.
    package static func content(of path: String, max: Int) throws(LocalProblem) -> [UInt8] {
        guard let bytes = try read(path, max: max) else {
            throw LocalProblem("\(path) does not exist", .name)
        }
        return bytes
    }
}
