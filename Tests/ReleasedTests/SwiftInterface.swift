import Foundation
import MusterReleases
import MusterTools
import Testing

/// The Swift interface that programs with the three libraries rely on, as lines: every public
/// declaration and conformance that the compiler reports.
enum SwiftInterface {
    private static let modules = ["MusterClient", "MusterManager", "MusterAgent"]
    private static let sources = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().appending(path: "Sources")

    /// The build folder, which contains the test executable.
    private static let build = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
        .deletingLastPathComponent()

    /// Whether a line of an interface belongs to these libraries.
    static func isDeclaration(_ line: String) -> Bool {
        modules.contains { line.hasPrefix($0 + ": ") }
    }

    static func lines() throws -> [String] {
        try TemporaryFolder.with { folder in
            try modules.flatMap { module in
                try extract(module, into: folder)
                let file = folder.appending(path: "\(module).symbols.json")
                let graph = try JSONDecoder().decode(Graph.self, from: Data(contentsOf: file))
                return graph.lines.map { "\(module): \($0)" }
            }
        }
    }

    private static func extract(_ module: String, into folder: URL) throws {
        let libraries = sources.appending(path: "Support/SystemLibraries").path()
        let names = try FileManager.default.contentsOfDirectory(atPath: libraries)
        let words = [
            "swift", "symbolgraph-extract", "-module-name", module, "-target", target,
            "-I", build.appending(path: "Modules").path(),
            "-Xcc", "-fmodule-map-file=\(build.path())CSimdJSON.build/module.modulemap",
            "-minimum-access-level", "public", "-skip-synthesized-members",
            "-output-dir", folder.path(),
        ]
        try Tool.run(
            words + names.flatMap { ["-I", "\(libraries)/\($0)"] })
    }

    #if arch(arm64)
        private static let target = "aarch64-unknown-linux-gnu"
    #else
        private static let target = "x86_64-unknown-linux-gnu"
    #endif

    /// The relevant parts of the symbol graph that the compiler writes for a module.
    private struct Graph: Decodable {
        struct Symbol: Decodable {
            struct Identifier: Decodable { let precise: String }
            struct Fragment: Decodable { let spelling: String }
            let identifier: Identifier
            let pathComponents: [String]
            let declarationFragments: [Fragment]

            var name: String { pathComponents.joined(separator: ".") }
        }
        struct Relationship: Decodable {
            let kind: String
            let source: String
            let target: String
            let targetFallback: String?
        }
        let symbols: [Symbol]
        let relationships: [Relationship]

        var lines: [String] {
            let names = Dictionary(
                symbols.map { ($0.identifier.precise, $0.name) }, uniquingKeysWith: { $1 })
            let declarations = symbols.map { symbol in
                "\(symbol.name): " + symbol.declarationFragments.map(\.spelling).joined()
            }
            let conformances = relationships.compactMap { each -> String? in
                guard each.kind == "conformsTo", let name = names[each.source] else { return nil }
                return "\(name) is \(each.targetFallback ?? names[each.target] ?? each.target)"
            }
            return declarations + conformances
        }
    }

    // MARK: Comparison

    /// Whether code for an earlier declaration also works with this declaration. The declarations
    /// must be equal except for additional optional parameters.
    static func replaces(_ declaration: String, _ earlier: String) -> Bool {
        guard let now = Parts(declaration), let then = Parts(earlier), now.frame == then.frame
        else { return false }
        var rest = then.parameters[...]
        for parameter in now.parameters {
            if parameter == rest.first {
                rest.removeFirst()
            } else if !parameter.contains(" = ") {
                return false
            }
        }
        return rest.isEmpty
    }

    /// The parts of a function's declaration.
    private struct Parts {
        /// The type that contains the function, the function's name, and the text after the
        /// parameters.
        let frame: [String]
        let parameters: [String]

        /// nil if the line does not declare a function.
        init?(_ line: String) {
            guard let colon = line.firstRange(of: "): ") else { return nil }
            let declaration = line[colon.upperBound...]
            guard let open = declaration.firstIndex(of: "(") else { return nil }
            var parameters = [""]
            var depth = 0
            var index = open
            repeat {
                let character = declaration[index]
                if "([<".contains(character) { depth += 1 }
                let isArrow = character == ">" && parameters[parameters.count - 1].hasSuffix("-")
                if ")]>".contains(character), !isArrow { depth -= 1 }
                if character == ",", depth == 1 {
                    parameters.append("")
                } else {
                    parameters[parameters.count - 1].append(character)
                }
                index = declaration.index(after: index)
            } while depth > 0 && index < declaration.endIndex
            parameters[0].removeFirst()
            if depth == 0 { parameters[parameters.count - 1].removeLast() }
            frame = [
                String(line.prefix { $0 != "(" }), String(declaration[..<open]),
                String(declaration[index...]),
            ]
            self.parameters = parameters.map { String($0.trimmingPrefix(" ")) }
        }
    }
}
