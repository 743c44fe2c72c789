import Foundation
import Testing

/// Compares the output of `muster schemas` with the documents in the repository.
@Suite(.timeLimit(.minutes(30)))
struct SchemasTests {
    @Test func `the documents in schemas/ are those that muster schemas writes`() async throws {
        let tree = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().appending(path: "schemas")
        try await Scene.with { scene in
            #expect(try await scene.muster("schemas", "written").status == 0)
            let folder = scene.folder.appending(path: "written")
            let names = try FileManager.default.contentsOfDirectory(atPath: folder.path())
            let all = try FileManager.default.contentsOfDirectory(atPath: tree.path())
            let notGenerated = ["README.md", "names.json", "partitioner-vectors.json"]
            #expect(Set(all).subtracting(names).sorted() == notGenerated)
            for name in names {
                let written = try String(
                    contentsOf: folder.appending(path: name), encoding: .utf8)
                let kept = try String(contentsOf: tree.appending(path: name), encoding: .utf8)
                #expect(
                    written == kept,
                    "\(name): update the documents: .build/debug/muster schemas schemas")
            }
        }
    }
}
