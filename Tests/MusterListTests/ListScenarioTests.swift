import Foundation
import Testing

/// The scripts for member lists; `ListScript` describes their lines. `MUSTER_REWRITE=1` writes the
/// actual results into the files, and a person reviews the difference.
@Suite struct ListScenarioTests {
    private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("testdata")

    /// If the folder cannot be read, the list is empty and the first test fails.
    static let names = ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? [])
        .filter { $0.hasSuffix(".txt") }.sorted()

    @Test(arguments: 1...12)
    func `each rule of section 10 has a script`(rule: Int) {
        #expect(Self.names.contains { $0.hasPrefix("10.\(rule)-") })
    }

    @Test(arguments: names)
    func `a script has the expected results`(name: String) async throws {
        let url = Self.folder.appendingPathComponent(name)
        let script = try String(contentsOf: url, encoding: .utf8)
        let result = try await ListScript().run(script)
        if ProcessInfo.processInfo.environment["MUSTER_REWRITE"] == "1" {
            try result.write(to: url, atomically: true, encoding: .utf8)
        }
        let (actual, expected) = (result.split(separator: "\n"), script.split(separator: "\n"))
        let difference = zip(actual, expected).first { $0 != $1 }
        #expect(difference?.0 == difference?.1, "\(name) has other results")
        #expect(actual.count == expected.count, "\(name) has other results")
    }
}
