import Foundation
import MusterReleases
import MusterTools
import Testing
import muster

/// Programs that were written for a released version must continue to work, so everything that the
/// version offered must exist. Additions are allowed.
@Suite(.timeLimit(.minutes(30))) struct InterfaceTests {
    private static let schemas = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().appending(path: "schemas")

    /// The current interface.
    private static func lines() throws -> Set<String> {
        let commands = CommandInterface(program: Table.program).lines
        let messages = try MessageInterface(schemas).lines()
        return Set(commands + messages + (try SwiftInterface.lines()))
    }

    /// The releases with a recorded interface. Later releases offer that interface, too.
    private static let releases = FrozenRelease.all.filter {
        !$0.files(ending: "interface.txt.gz").isEmpty
    }

    @Test(arguments: releases)
    func `the current version offers everything that a released version offered`(
        _ release: FrozenRelease
    ) async throws {
        let now = try Self.lines()
        func isMessage(_ line: String) -> Bool { line.hasPrefix("muster.") }
        let swift = now.filter(SwiftInterface.isDeclaration)
        let messages = Set(now.lazy.filter(isMessage).map(MessageInterface.withoutForms))
        let commands = CommandInterface(program: Table.program)
        let text = String(decoding: try release.unpacked("interface.txt"), as: UTF8.self)
        var missing: [String] = []
        for line in text.split(separator: "\n").map(String.init) where !now.contains(line) {
            if line.hasPrefix(CommandInterface.prompt), await commands.accepts(line) { continue }
            if SwiftInterface.isDeclaration(line),
                swift.contains(where: { SwiftInterface.replaces($0, line) })
            {
                continue
            }
            if isMessage(line), messages.contains(MessageInterface.withoutForms(line)) { continue }
            missing.append(line)
        }
        #expect(missing.isEmpty, "\(missing.count): \(missing.prefix(20).joined(separator: "\n"))")
    }

    @Test func `an invalid command line is not accepted`() async {
        let commands = CommandInterface(program: Table.program)
        for line in ["nodse", "nodes --no-such", "nodes --status no", "node", "at 1 2"] {
            #expect(await commands.accepts(CommandInterface.prompt + line) == false, "\(line)")
        }
        #expect(await commands.accepts(CommandInterface.prompt + "nodes --status up"))
    }

    @Test func `a function may get optional parameters but no other change`() {
        let name = "MusterClient: Cluster.ask(_:waitingUpTo:): "
        let earlier = name + "func ask(_ wish: Wish, in limit: [A: (B, C) -> D]) async -> Answer"
        func replaces(_ declaration: String) -> Bool {
            SwiftInterface.replaces(
                "MusterClient: Cluster.ask(_:by:waitingUpTo:): " + declaration, earlier)
        }
        let limit = "in limit: [A: (B, C) -> D]"
        #expect(replaces("func ask(_ wish: Wish, \(limit), by: A = .b) async -> Answer"))
        #expect(replaces("func ask(_ wish: Wish, by: A = .b, \(limit)) async -> Answer"))
        #expect(!replaces("func ask(_ wish: Wish, \(limit), by: A) async -> Answer"))
        #expect(!replaces("func ask(_ wish: Wish) async -> Answer"))
        #expect(!replaces("func ask(_ wish: Wish, \(limit)) async throws -> Answer"))
        #expect(!replaces("func ask(\(limit), _ wish: Wish) async -> Answer"))
    }

    /// `MUSTER_FREEZE=NUMBER` writes the current interface into that release if it has no recorded
    /// interface. `Tests/Released/freeze` selects this test by its name.
    @Test(.enabled(if: FrozenRelease.frozen != nil)) func `the interface is written down`() throws {
        guard let release = FrozenRelease.frozen, release.files(ending: "interface.txt.gz").isEmpty
        else { return }
        let text = try Self.lines().sorted().joined(separator: "\n")
        try Tool.run(["gzip", "-9nc"], input: Data(text.utf8)).write(
            to: release.folder.appending(path: "interface.txt.gz"))
    }
}
