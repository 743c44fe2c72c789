import MusterCommandLine
import Testing

struct CSVTests {
    private let csv = CSVRendering(.object([.init("text", .text, "it")]), rows: nil)

    @Test func `rows have a column for each member, and lines end with CR LF`() async {
        let process = TestProcess()
        #expect(await process.run("nodes -o csv") == .ok)
        let middle = "1152921504606846976,3,2026-03-01T14:02:50.000Z,61000,g1 g2,true"
        #expect(
            process.output == "id,state,offset,count,seen,lag,groups,isLeader,store.id\r\n"
                + "n1,up,\(middle),a1\r\nn-22,down,\(middle),\r\n")
    }

    @Test(arguments: [
        ("a,b", "\"a,b\""), ("a;b", "\"a;b\""), ("say \"no\"", "\"say \"\"no\"\"\""),
        ("\"\u{301}", "\"\"\"\u{301}\""), (" a", "\" a\""), ("größer", "größer"),
    ])
    func `separators and quotes are quoted`(text: String, cell: String) {
        #expect(csv.lines([["text": .text(text)]]) == cell + "\r\n")
    }

    @Test(arguments: [
        "=1+1", "+1", "-1", "@SUM(A1)", "'a", "=\u{301}1", "007", "1e5", "3-4", "1.10", "MAR-1",
        "TRUE",
    ])
    func `a text that a spreadsheet would run or change gets an apostrophe`(text: String) {
        #expect(csv.lines([["text": .text(text)]]) == "'" + text + "\r\n")
    }

    @Test(arguments: ["n1", "12", "e1", "10.0.0.1", "a=b", "C:\\new", "2026-03-01T14:02:50.000Z"])
    func `other texts stay as they are`(text: String) {
        #expect(csv.lines([["text": .text(text)]]) == text + "\r\n")
    }

    @Test(arguments: [
        ("a;=1", "a;'=1"), ("=1;+2;-3;@4", "'=1;'+2;'-3;'@4"), ("a; =1", "a;' =1"),
        ("a;'b", "a;''b"),
        ("a;\"=1\"", "a;'\"\"=1\"\""), ("a;\u{301};=1", "a;\u{301};'=1"), ("a; b;", "a; b;"),
    ])
    func `no formula begins after a semicolon`(text: String, cell: String) {
        #expect(csv.lines([["text": .text(text)]]) == "\"" + cell + "\"\r\n")
    }

    @Test func `control characters reach neither a terminal nor a spreadsheet`() {
        let line = csv.lines([["text": "\t=1\r\n\u{1B}[2J"]])
        #expect(line.utf8.dropLast(2).allSatisfy { $0 >= 0x20 })
    }
}
