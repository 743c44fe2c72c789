import Foundation
import MusterModel
import Testing

/// The table of refusal codes in docs/raft/reference/rules.md is generated from the reasons in
/// `MusterModel`. `MUSTER_REWRITE=1 swift test --filter RefusalCodesTests` updates it.
@Suite struct RefusalCodesTests {
    private static let head = "| code | rule |\n|---|---|\n"

    /// One row for each rule, with the codes that name it.
    private static var rows: String {
        var codesByRule: [String: [String]] = [:]
        for code in Refusal.Code.allCases {
            guard let rule = Refusal(code).rule else { continue }
            codesByRule[rule.number, default: []].append("`\(code.rawValue)`")
        }
        return
            codesByRule
            .sorted { $0.key.compare($1.key, options: .numeric) == .orderedAscending }
            .map { rule, codes in "| \(codes.joined(separator: ", ")) | \(rule) |\n" }
            .joined()
    }

    @Test func `the guide ends with the generated table`() throws {
        let guide = URL(filePath: #filePath)
            .appending(path: "../../../docs/raft/reference/rules.md").standardized
        let text = try String(contentsOf: guide, encoding: .utf8)
        let start = try #require(text.range(of: Self.head)).upperBound
        if ProcessInfo.processInfo.environment["MUSTER_REWRITE"] != nil {
            let updated = String(text[..<start]) + Self.rows
            try updated.write(to: guide, atomically: true, encoding: .utf8)
        } else {
            #expect(String(text[start...]) == Self.rows, "MUSTER_REWRITE=1 updates the table")
        }
    }
}
