package import Foundation
package import MusterCommandLine

extension ProcessContext {
    /// Lets a command within the test process read files. Relative paths begin in the folder.
    package mutating func readFiles(in folder: URL) {
        readFile = { (path) throws(FileProblem) in
            let path = path.hasPrefix("/") ? path : folder.appending(path: path).path()
            guard let data = FileManager.default.contents(atPath: path) else { throw .missing }
            return [UInt8](data)
        }
    }
}
