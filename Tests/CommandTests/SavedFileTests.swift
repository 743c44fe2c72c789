import Foundation
import Testing

/// Input files in the encodings and layouts of different editors.
@Suite(.timeLimit(.minutes(30)))
struct SavedFileTests {
    @Test func `publish lines reads UTF-8, and UTF-16 with a byte order mark`()
        async throws
    {
        try await Scene.withFacts { scene in
            let text = scene.facts.map { $0 + "\r\n" }.joined()
            let utf16 = try #require(text.data(using: .utf16LittleEndian))
            let files: [(name: String, data: Data)] = [
                ("plain", Data(text.utf8)), ("mark", Data([0xEF, 0xBB, 0xBF]) + Data(text.utf8)),
                ("little", Data([0xFF, 0xFE]) + utf16),
                ("big", Data([0xFE, 0xFF]) + (try #require(text.data(using: .utf16BigEndian)))),
            ]
            for file in files {
                try scene.write(file.data, to: file.name)
                let run = try await scene.muster("publish", "lines", file.name, "--check")
                #expect(run.status == 0, "\(file.name): \(run.err)")
                #expect(run.out.contains(/valid lines +4\n/), "\(file.name): \(run.out)")
            }
            let published = try await scene.muster("publish", "lines", "little", "-o", "json")
            #expect(try published.json()["published"] as? Int == 4, "\(published.err)")
            #expect(try await scene.counts()["events"] == "8")
        }
    }

    @Test func `publish lines explains what to do with a file in a wrong format`() async throws {
        try await Scene.with { scene in
            let event = Scene.nodeUp(1)
            let page = event.replacing("{", with: "{\n").replacing(",", with: ",\n")
            let latin = event.replacing("/test", with: "/caf\u{E9}")
            // Half of a surrogate pair stands in place of the accent.
            let damaged = ("\u{FEFF}" + latin).utf16.map { $0 == 0xE9 ? 0xD83D : $0 }.flatMap {
                [UInt8($0 & 0xFF), UInt8($0 >> 8)]
            }
            let cases: [(data: Data?, status: Int32, says: String)] = [
                (Data(page.utf8), 64, "write each event on one line: jq -c . FILE"),
                (Data("[\(event)]".utf8), 64, "jq -c '.[]' FILE"),
                (latin.data(using: .isoLatin1), 1, "save the file as UTF-8"),
                (event.data(using: .utf16LittleEndian), 1, "UTF-16 without a byte order mark"),
                (Data(damaged), 1, "not valid UTF-8"),
                (Data(), 0, "events.json contains no events"),
            ]
            for each in cases {
                try scene.write(try #require(each.data), to: "events.json")
                let run = try await scene.muster("publish", "lines", "events.json", "--check")
                #expect(run.status == each.status && run.err.contains(each.says), "\(run.err)")
            }
        }
    }

    @Test func `configure refuses a policy file without settings`() async throws {
        try await Scene.withManager { scene in
            for text in ["", "# removal-delay: 10m\n", "\n\n"] {
                try scene.write(text, to: "policy.yaml")
                for words in [["--dry-run"], []] {
                    let run = try await scene.muster.run(
                        ["configure", "--file", "policy.yaml"] + words)
                    let said = "the policy file policy.yaml contains no settings"
                    #expect(run.status == 64 && run.err.contains(said), "\(run.out) \(run.err)")
                }
            }
        }
    }
}
