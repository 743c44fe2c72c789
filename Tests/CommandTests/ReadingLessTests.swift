import MusterCommandLine
import MusterLog
import MusterModel
import MusterReading
import Testing

/// The means by which a command leaves out work.
struct ReadingLessTests {
    @Test func `a page makes only its own rows`() {
        var made: [Int] = []
        let rows = (0..<100_000).lazy.map { number in
            made.append(number)
            return number
        }
        #expect(Array(RowWindow(skip: 70_000, count: 2).part(of: rows)) == [70_000, 70_001])
        #expect(made == [70_000, 70_001])
        #expect(RowWindow(skip: .max, count: .max).part(of: rows).isEmpty)
    }

    @Test(arguments: [
        (#"{"cluster":"web"}"#, true), (#"{"cluster":"\u0077eb"}"#, true), ("wweb", true),
        (#"{"cluster":"west"}"#, false), ("we", false), ("", false),
    ])
    func `a record is passed over only if it cannot contain a name`(json: String, mayContain: Bool)
    {
        Array(json.utf8).withUnsafeBytes { value in
            let record = RecordView(
                offset: .zero, appended: .zero, key: nil, value: value, headerBytes: nil)
            #expect(record.mayContain("web") == mayContain)
        }
    }
}
