import MusterCommandLine
import MusterJournal
import MusterModel
import MusterRuntime
import MusterWire

/// The heads that an operator stored outside of the log: `--expect` and `--expect-from`.
struct ExpectedHeads {
    private var heads: [(cluster: ClusterID?, head: Head)] = []

    /// - Throws: an error for an invalid head, with its file and line.
    init(_ call: Invocation) throws {
        let chosen: ClusterID? = try call.name(option: CommonOptions.cluster.name)
        for text in call.texts("expect") {
            guard let head = Self.head(text) else { throw Self.problem("--expect", text) }
            heads.append((head.cluster ?? chosen, head.head))
        }
        guard let path = call.text("expect-from") else { return }
        guard let text = SavedText.string(try call.context.read(path)) else {
            throw CommandError.usage("\(path) has \(SavedText.zeroBytes)")
        }
        let given = heads.count
        for (index, line) in text.split(
            omittingEmptySubsequences: false, whereSeparator: \.isNewline
        ).enumerated()
        where !line.allSatisfy(\.isWhitespace) {
            guard let head = Self.head(Self.withoutPadding(line)) else {
                if line.first == "#" { continue }
                throw Self.problem("\(path), line \(index + 1):", String(line))
            }
            heads.append((head.cluster ?? chosen, head.head))
        }
        guard heads.count == given else { return }
        throw CommandError.usage(
            "\(path) has no head, so a journal whose end was cut off would pass",
            advice: "use the file that an earlier audit has saved")
    }

    /// Editors and mail programs add spaces around a line, and spreadsheets add quotes.
    private static func withoutPadding(_ line: Substring) -> String {
        var text = line.drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        if text.count > 1, text.first == "\"", text.last == "\"" {
            text = text.dropFirst().dropLast()
        }
        return String(text)
    }

    var isEmpty: Bool { heads.isEmpty }

    /// Adds the missing clusters.
    ///
    /// - Parameter only: returns the cluster for heads without one.
    func resolved(
        _ only: () async throws -> ClusterID
    ) async throws -> [JournalAudit.Expectation] {
        var result: [JournalAudit.Expectation] = []
        for (cluster, head) in heads {
            let name = if let cluster { cluster } else { try await only() }
            result.append(JournalAudit.Expectation(cluster: name, head: head))
        }
        return result
    }

    /// The printed form, to be kept outside of the log.
    static func text(_ cluster: ClusterID, _ head: Head) -> String {
        "\(cluster.text)=\(head.sequence):\(head.hash)"
    }

    /// A cluster name may contain any of the separators, so the head is read from the end.
    static func head(_ text: String) -> (cluster: ClusterID?, head: Head)? {
        guard let colon = text.lastIndex(of: ":"),
            let hash = Hash(hex: text[text.index(after: colon)...].lowercased())
        else { return nil }
        let front = text[..<colon]
        let digits = front.reversed().prefix { ("0"..."9").contains($0) }.count
        guard digits > 0, let number = UInt64(front.suffix(digits)), number > 0 else { return nil }
        let head = Head(sequence: SequenceNumber(number), hash: hash)
        let name = front.dropLast(digits)
        if name.isEmpty { return (nil, head) }
        // An invalid name cannot belong to a cluster.
        guard name.last == "=", let cluster = try? ClusterID(String(name.dropLast())) else {
            return nil
        }
        return (cluster, head)
    }

    private static func problem(_ place: EscapedText, _ text: String) -> CommandError {
        CommandError.usage(
            "\(place) \"\(String(text.prefix(120)))\" is not a valid head",
            advice: "use SEQ:HASH or CLUSTER=SEQ:HASH, with a hash of 64 hex digits")
    }
}
