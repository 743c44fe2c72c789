import MusterAgent

/// The client of `SampleService`. Like a proxy, it takes turns among the servers of a file, and tries
/// the next one if a server does not answer.
struct SampleClient: Sendable {
    /// The file that `muster follow --each` keeps with `SampleClient.line`.
    let file: String

    static let line = "{node} {address}"
    private static let pause = Duration.milliseconds(10)

    /// What has become of some requests.
    struct Tally: CustomStringConvertible {
        /// The number of answers, by node.
        var answers: [String: Int] = [:]
        /// The different answers. There is one if all servers have the same data.
        var hashes: Set<[UInt8]> = []
        /// Attempts that a server has not answered.
        var misses = 0
        /// Requests that no server has answered.
        var lost = 0

        var description: String {
            let shares = answers.sorted { $0.key < $1.key }.map { "\($0.value) by \($0.key)" }
            var parts = [shares.isEmpty ? "none answered" : shares.joined(separator: ", ")]
            if misses > 0 { parts.append("\(misses) tried again") }
            if hashes.count > 1 { parts.append("the data differs") }
            parts.append("\(lost) lost")
            return "\(answers.values.reduce(lost, +)) requests: " + parts.joined(separator: "; ")
        }
    }

    /// The servers that the file has now; none if there is no file.
    func servers() throws -> [(node: String, address: String)] {
        let bytes = try LocalFile.read(file, max: 1 << 20) ?? []
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
            let words = line.split(separator: " ").map(String.init)
            return words.count == 2 ? (words[0], words[1]) : nil
        }
    }

    /// Sends requests, at most a hundred in a second.
    func send(_ count: Int) async throws -> Tally {
        var tally = Tally()
        for turn in 0..<count {
            try await request(turn, &tally)
            try await Task.sleep(for: Self.pause)
        }
        return tally
    }

    private func request(_ turn: Int, _ tally: inout Tally) async throws {
        let servers = try servers()
        for attempt in servers.indices {
            let server = servers[(turn + attempt) % servers.count]
            // The reason does not matter: the next server gets the request.
            if let hash = try? await SampleService.hash(at: server.address) {
                tally.answers[server.node, default: 0] += 1
                tally.hashes.insert(hash)
                return
            }
            tally.misses += 1
        }
        tally.lost += 1
    }
}
