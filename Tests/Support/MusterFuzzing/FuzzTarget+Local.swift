import MusterCommandLine
import MusterKafka
import MusterLog
import MusterRuntime
import MusterTesting

// Texts that people write on their own computers.

extension FuzzTarget {
    /// Configuration and policy files.
    static let configuration = written("yaml", share: 40, LocalSeeds.files, changes: 4) { bytes in
        do throws(CommandError) {
            _ = try ConfigurationFile.read(bytes, path: "f.yaml", settings: LocalSeeds.settings)
            return .read
        } catch {
            try demandHarmless(error.message.text, "the refusal")
            try demand(error.exitCode == .usage, "the exit code is \(error.exitCode)")
            return .refused
        }
    }

    /// Durations and times.
    static let words = written("words", share: 20, LocalSeeds.words, changes: 3) { bytes in
        let text = String(decoding: bytes, as: UTF8.self)
        _ = NearestWord.find(text, among: ["removal-delay", "lease"])
        let moment = TimeText.milliseconds(text, now: 1_700_000_000_000)
        guard let length = DurationText.milliseconds(text) else {
            return moment == nil ? .refused : .read
        }
        try demand(length >= 0, "the duration is \(length) ms")
        try demandHarmless(DurationText.text(milliseconds: length), "the text of the duration")
        try demand(
            DurationText.milliseconds("\(length)ms") == length,
            "\(length)ms is read as another duration")
        return .read
    }

    /// The URL of a log on Kafka, and properties from the environment.
    static let kafka = written("kafka", share: 10, LocalSeeds.urls, changes: 3) { bytes in
        let text = String(decoding: bytes, as: UTF8.self)
        do throws(LogError) {
            var options = try KafkaOptions(url: text)
            try options.take(KafkaClientChoice(environment: ["MUSTER_KAFKA_" + text: text]))
            return .read
        } catch {
            return .refused
        }
    }

    /// A target whose inputs are the seeds with a few changes.
    private static func written(
        _ name: StaticString, share: Int, _ seeds: [[UInt8]], changes: Int,
        _ run: @escaping @Sendable ([UInt8]) throws -> Tally
    ) -> FuzzTarget {
        FuzzTarget(name: name, share: share) { _ in
            Body(
                draw: { random in
                    var bytes = seeds[random.pick(seeds.count)]
                    for _ in 0...random.pick(changes) { LocalSeeds.change(&bytes, &random) }
                    return bytes
                }, run: run)
        }
    }
}

private enum LocalSeeds {
    static let files: [[UInt8]] = [
        "log: sqlite:muster.db\nlease: 4s\nvoters-min: 3\nmode: act\nkafka:\n  a.b: c\n",
        "# a policy\nlease: &l 4s\nlist: [a, \"b\\u001b\", 'c']\nsince: 2026-03-01T14:03:00Z\n",
        "{log: \"kafka://h:9092/p\", list: [*x, *x], kafka: {security.protocol: SSL}}\n",
        "list:\n- |\n  text\n- >-\n  folded\n  text\n---\nlog: 2\n", "? log\n: !!str x\n",
        "a: &a [b, b]\nc: &c [*a, *a]\nlog: *c\n", "\u{FEFF}log: x\n",
    ].map { Array($0.utf8) }

    static let settings: [CommandOption] = [
        CommandOption("log", value: "URL", .text, "the log", isSetting: true),
        CommandOption("lease", value: "TIME", .duration, "the lease", isSetting: true),
        CommandOption("voters-min", value: "N", .number(1...99), "voters", isSetting: true),
        CommandOption("mode", value: "WORD", .word(["act", "propose"]), "mode", isSetting: true),
        CommandOption("since", value: "TIME", .time, "since", isSetting: true),
        CommandOption("list", value: "X", .text, "a list", repeats: true, isSetting: true),
        CommandOption("kafka", value: "K=V", .pair, "pairs", repeats: true, isSetting: true),
    ]

    static let words: [[UInt8]] = [
        "250ms", "90s", "5m", "1h30m", "9223372036854775807ms", "106751991167d", "0s",
        "2026-03-01T14:03:00Z", "2026-03-01", "2026-02-29T23:59:60.999+23:59", "10m",
        "why n1 --at 'a b' \"c\\\"d\" e\\ f",
    ].map { Array($0.utf8) }

    static let urls: [[UInt8]] = [
        "kafka://localhost:9092/muster", "kafka://a:1,b:2/p.q_r-s", "SASL_PASSWORD_FILE", "ACKS",
        "SESSION_TIMEOUT_MS",
    ].map { Array($0.utf8) }

    private static let parts: [[UInt8]] = texts.map { Array($0.utf8) } + broken

    private static let texts: [String] = [
        "9", "99999999999999999999", "-", "&a ", "*a", "!!str ", "[", "{", "? ", ": ", "- ",
        "\n", "\t", "#", "'", "\"", "|\n", "%YAML 1.1\n---\n", "...\n", "\u{1B}[2J", "\u{202E}",
        "\u{0}", "\u{85}", "<<: ", "log: 1\n", "e\u{301}", "d", "h", "ms", "T", "Z", "+", "/",
    ]

    private static let broken: [[UInt8]] = [
        [UInt8](repeating: UInt8(ascii: "["), count: 3000), [0xFF], [0xC0, 0x80],
        Array(repeatElement(Array("- ".utf8), count: 100).joined()),
    ]

    static func change(_ bytes: inout [UInt8], _ random: inout SeededGenerator) {
        if random.happens(perMille: 400) { return ByteMutator.change(&bytes, &random) }
        let part = parts[random.pick(parts.count)]
        bytes.insert(contentsOf: part, at: random.pick(bytes.count + 1))
    }
}
