import Foundation
import MusterFindings
import MusterViews
import Testing

/// The sections of docs/reference/findings.md are generated from `FindingCode.guide`.
/// `MUSTER_REWRITE=1 swift test --filter TroubleshootingGuideTests` updates them.
@Suite struct TroubleshootingGuideTests {
    private static let marker = "--filter TroubleshootingGuideTests -->\n"

    private static var sections: String {
        FindingCode.allCases.sorted { $0.rawValue < $1.rawValue }
            .map { "\n### \($0.rawValue)\n\n\($0.guide.text)\n" }.joined()
    }

    @Test func `the guide ends with a section for each code`() throws {
        let guide = URL(filePath: #filePath)
            .appending(path: "../../../docs/reference/findings.md").standardized
        let text = try String(contentsOf: guide, encoding: .utf8)
        let start = try #require(text.range(of: Self.marker)).upperBound
        if ProcessInfo.processInfo.environment["MUSTER_REWRITE"] != nil {
            let updated = String(text[..<start]) + Self.sections
            try updated.write(to: guide, atomically: true, encoding: .utf8)
        } else {
            #expect(String(text[start...]) == Self.sections, "MUSTER_REWRITE=1 updates the guide")
        }
    }
}
