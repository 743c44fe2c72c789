import Foundation
import MusterReleases
import Testing

extension FrozenRelease: CustomTestStringConvertible {
    /// The name of the release in test results.
    public var testDescription: String { "release \(number)" }

    /// The logs of all releases.
    static let logs = all.flatMap { release in
        release.files(ending: ".db.gz").map { FrozenLog(release: release, name: $0) }
    }
}

/// A log that a released version wrote.
struct FrozenLog: Sendable, CustomTestStringConvertible {
    let release: FrozenRelease
    let name: String

    var testDescription: String { "\(name) of release \(release.number)" }

    /// Whether `Tests/Released/member_lists.py` has made its clusters.
    var hasLists: Bool { name.hasPrefix("lists") }

    /// Runs the body with an unpacked copy of the log and the settings of the release. The copy is
    /// removed afterwards.
    func withCopy<Result>(_ body: (Program) async throws -> Result) async throws -> Result {
        try await TemporaryFolder.with { folder in
            let copy = folder.appending(path: "muster.db")
            try release.unpacked("\(name).db").write(to: copy)
            for name in release.files(ending: ".yaml") {
                try FileManager.default.copyItem(
                    at: release.folder.appending(path: "\(name).yaml"),
                    to: folder.appending(path: "\(name).yaml"))
            }
            return try await body(Program(folder: folder))
        }
    }
}
