package import Foundation
import MusterTools

/// The data of a released version in `Tests/Released/NUMBER`: logs, the folder of an agent,
/// settings, and the outputs of commands for them. The data never changes.
package struct FrozenRelease: Sendable {
    package let number: Int
    package let folder: URL

    /// The folder of all releases.
    package static let home = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().appending(path: "Released")

    /// The releases to test, oldest first: the newest, unless `MUSTER_TEST_FROZEN` chooses others.
    package static let all: [FrozenRelease] =
        switch ProcessInfo.processInfo.environment["MUSTER_TEST_FROZEN"] {
        case "all": stored
        case "earlier": stored.dropLast()
        default: stored.suffix(1)
        }

    private static let stored: [FrozenRelease] = {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: home.path())) ?? []
        return names.compactMap(Int.init).sorted().map {
            FrozenRelease(number: $0, folder: home.appending(path: "\($0)"))
        }
    }()

    /// The names of the files with this ending, sorted and without the ending.
    package func files(ending: String) -> [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path())) ?? []
        return names.filter { $0.hasSuffix(ending) }.map { String($0.dropLast(ending.count)) }
            .sorted()
    }

    /// The content of a compressed file.
    package func unpacked(_ name: String) throws -> Data {
        try Tool.run(["gzip", "-dc", folder.appending(path: name + ".gz").path()])
    }
}
