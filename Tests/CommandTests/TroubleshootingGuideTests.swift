import Foundation
import MusterFindings
import MusterViews
import Testing

/// The sections of the two pages of findings are generated from the guides of `FindingCode`.
/// `MUSTER_REWRITE=1 swift test --filter TroubleshootingGuideTests` updates them.
@Suite struct TroubleshootingGuideTests {
    private static let marker = "--filter TroubleshootingGuideTests -->\n"

    @Test func `each page ends with a section for each of its codes`() throws {
        try check("docs/reference/findings.md") { $0.guideForLists }
        try check("docs/raft/reference/findings.md") { $0.guideForRaft }
    }

    private func check(_ page: String, guide: (FindingCode) -> FindingGuide?) throws {
        let sections = FindingCode.allCases.sorted { $0.rawValue < $1.rawValue }
            .compactMap { code in guide(code).map { "\n### \(code.rawValue)\n\n\($0.text)\n" } }
            .joined()
        let file = URL(filePath: #filePath).appending(path: "../../../" + page).standardized
        let text = try String(contentsOf: file, encoding: .utf8)
        let start = try #require(text.range(of: Self.marker)).upperBound
        if ProcessInfo.processInfo.environment["MUSTER_REWRITE"] != nil {
            let updated = String(text[..<start]) + sections
            try updated.write(to: file, atomically: true, encoding: .utf8)
        } else {
            #expect(String(text[start...]) == sections, "MUSTER_REWRITE=1 updates \(page)")
        }
    }
}
