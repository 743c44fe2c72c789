/// An earlier report of the same agent, said again with the present numbers.
///
/// It loses nothing: a reader that has the earlier report gets exactly what the agent has observed. One that
/// has not hears nothing about these groups. docs/internals/formats.md describes the text.
package struct RepeatedReport: Hashable, Sendable {
    /// The mark of the earlier report.
    package var mark: UInt64
    /// For each group of that report, how its numbers differ now.
    package var changes: String

    /// From so many groups on, a node says only what has changed.
    package static let groupsMin = 32
    /// For so long after it was sent, a report is repeated.
    package static let period: Duration = .seconds(60)
    /// How long before a repetition a reader has to begin.
    package static let lookBack = period + .seconds(10)

    package init(mark: UInt64, changes: String) {
        self.mark = mark
        self.changes = changes
    }

    /// - Parameter differences: for each group of the earlier report; nil: it is left out.
    package init(mark: UInt64, _ differences: [[Int64]?]) {
        let words = differences.map { $0?.map { String($0) }.joined(separator: " ") ?? "x" }
        self.init(mark: mark, changes: words.joined(separator: ","))
    }

    /// Adds the groups as they are now. Those with unreadable differences are left out.
    package func expand(_ earlier: [GroupReport], into groups: inout [GroupReport]) {
        let (text, bases) = (changes.utf8.span, earlier.span)
        var (place, numbers) = (0, [Int64]())
        groups.reserveCapacity(groups.count + bases.count)
        for index in bases.indices where place <= text.count {
            guard Self.read(text, &place, into: &numbers) else { continue }
            var entry = bases[index]
            if entry.advance(by: numbers) { groups.append(entry) }
        }
    }

    /// Reads the numbers up to the next comma, and passes it.
    ///
    /// - Returns: false if there is anything else.
    private static func read(_ text: Span<UInt8>, _ place: inout Int, into numbers: inout [Int64])
        -> Bool
    {
        numbers.removeAll(keepingCapacity: true)
        var (isValid, digits, sign, value): (Bool, Int, Int64, Int64) = (true, 0, 1, 0)
        while true {
            let byte = place < text.count ? text[place] : UInt8(ascii: ",")
            place += 1
            switch byte {
            case UInt8(ascii: "0")...UInt8(ascii: "9") where digits < digitsMax:
                (digits, value) = (digits + 1, value * 10 + Int64(byte - UInt8(ascii: "0")))
            case UInt8(ascii: "-") where digits == 0 && sign == 1: sign = -1
            case UInt8(ascii: " "), UInt8(ascii: ","):
                let isEnd = byte == UInt8(ascii: ",")
                let isEmpty = isEnd && numbers.isEmpty && sign == 1
                if digits > 0 { numbers.append(sign * value) } else if !isEmpty { isValid = false }
                if isEnd { return isValid }
                (digits, sign, value) = (0, 1, 0)
            default: isValid = false
            }
        }
    }

    /// Larger differences are not repeated, so no sum overflows.
    private static let digitsMax = 15
    fileprivate static let differenceMax: Int64 = 999_999_999_999_999
}

extension GroupReport {
    /// The numbers that make this report of an earlier one; nil if it differs in anything else.
    package func differences(from earlier: GroupReport) -> [Int64]? {
        // The visit also cuts ages to the milliseconds of a message.
        var (present, now) = (self, [UInt64]())
        present.visitNumbers { number, _ in now.append(number) }
        var (rebuilt, differences) = (earlier, [Int64]())
        rebuilt.visitNumbers { number, follows in
            guard differences.count < now.count else { return }
            let growth = Int64(truncatingIfNeeded: now[differences.count] &- number)
            differences.append(growth &- (follows ? differences[0] : 0))
        }
        while differences.last == 0 { differences.removeLast() }
        guard differences.allSatisfy({ $0.magnitude <= RepeatedReport.differenceMax }),
            rebuilt.advance(by: differences), rebuilt == present
        else { return nil }
        return differences
    }

    /// - Returns: false if there are too many differences, or a number leaves its range.
    fileprivate mutating func advance(by differences: [Int64]) -> Bool {
        if differences.isEmpty { return true }
        var (next, isValid) = (0, true)
        visitNumbers { number, follows in
            let step =
                (next < differences.count ? differences[next] : 0) + (follows ? differences[0] : 0)
            next += 1
            let (sum, overflows) = Int64(clamping: number).addingReportingOverflow(step)
            if step == 0 { return }
            isValid = isValid && !overflows && sum >= 0 && number <= Int64.max
            if isValid { number = UInt64(sum) }
        }
        return isValid && differences.count <= next
    }

    /// Visits the numbers that change without any news, as far as the report has them.
    ///
    /// - Parameter body: also learns whether the number usually grows with the first one.
    @inline(__always)
    private mutating func visitNumbers(_ body: (inout UInt64, _ follows: Bool) -> Void) {
        func visit(_ index: inout LogIndex?, follows: Bool) {
            guard var number = index?.value else { return }
            body(&number, follows)
            index = LogIndex(number)
        }
        guard var seen = view.take() else { return visit(&applied, follows: false) }
        var (commit, version) = (seen.commit.value, seen.version.index.value)
        body(&commit, false)
        for place in seen.members.indices {
            guard let age = seen.members[place].contactAge, age >= .zero else { continue }
            var milliseconds = UInt64(age.milliseconds)
            body(&milliseconds, false)
            seen.members[place].contactAge = .milliseconds(Int64(milliseconds))
        }
        visit(&applied, follows: true)
        for place in seen.members.indices { visit(&seen.members[place].match, follows: true) }
        visit(&seen.firstIndex, follows: false)
        body(&version, false)
        (seen.commit, seen.version.index) = (LogIndex(commit), LogIndex(version))
        view = seen
    }
}
