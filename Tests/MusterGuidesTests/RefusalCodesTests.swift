import Foundation
import MusterModel
import Testing

/// The tables of refusal codes on the two pages of rules are generated from the reasons in
/// `MusterModel`. `MUSTER_REWRITE=1 swift test --filter RefusalCodesTests` updates them.
@Suite struct RefusalCodesTests {
    private static let head = "| code | rule |\n|---|---|\n"

    /// One row for each rule, with the codes that name it.
    private static var rows: [(rule: String, line: String)] {
        var codesByRule: [String: [String]] = [:]
        for code in Refusal.Code.allCases {
            guard let rule = Refusal(code).rule else { continue }
            codesByRule[rule.number, default: []].append("`\(code.rawValue)`")
        }
        return
            codesByRule
            .sorted { $0.key.compare($1.key, options: .numeric) == .orderedAscending }
            .map { rule, codes in (rule, "| \(codes.joined(separator: ", ")) | \(rule) |\n") }
    }

    @Test func `each page ends with the codes of its rules`() throws {
        let lines =
            try check("docs/reference/rules.md") + check("docs/raft/reference/rules.md")
        #expect(lines.sorted() == Self.rows.map(\.line).sorted())
    }

    /// Returns the rows for the rules that the page has.
    private func check(_ page: String) throws -> [String] {
        let file = URL(filePath: #filePath).appending(path: "../../../" + page).standardized
        let text = try String(contentsOf: file, encoding: .utf8)
        let lines = Self.rows.filter { text.contains("\n**\($0.rule) ") }.map(\.line)
        let start = try #require(text.range(of: Self.head)).upperBound
        if ProcessInfo.processInfo.environment["MUSTER_REWRITE"] != nil {
            let updated = String(text[..<start]) + lines.joined()
            try updated.write(to: file, atomically: true, encoding: .utf8)
        } else {
            #expect(String(text[start...]) == lines.joined(), "MUSTER_REWRITE=1 updates \(page)")
        }
        return lines
    }
}
