import MusterCommandLine
import Testing

struct SentenceCodesTests {
    @Test(arguments: [
        ("floor: too few: 2 of 3", "too few: 2 of 3 [floor]"),
        ("waits: floor: too few", "waits: too few [floor]"),
        ("zone: floor", "zone: floor"),
    ])
    func `people see a code after its sentence`(text: String, shown: String) {
        #expect(SentenceCodes(["floor"]).movedToEnd(of: text) == shown)
    }
}
