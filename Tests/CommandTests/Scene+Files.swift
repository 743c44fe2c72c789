import Foundation
import MusterTools
import Testing

extension Scene {
    /// Runs SQL statements directly on the log's file.
    @discardableResult
    func sqlite(_ statements: String, file: String = "muster.db") throws -> String {
        try Tool.text(of: [
            "sqlite3", "-cmd", ".timeout 600000", folder.appending(path: file).path(), statements,
        ])
    }

    func write(_ text: String, to name: String) throws {
        try text.write(to: folder.appending(path: name), atomically: true, encoding: .utf8)
    }

    func write(_ data: Data, to name: String) throws {
        try data.write(to: folder.appending(path: name))
    }
}
