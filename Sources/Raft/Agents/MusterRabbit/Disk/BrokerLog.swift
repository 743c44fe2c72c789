internal import Glibc
internal import MusterAgent
internal import MusterModel

/// The log file of a broker, which alone knows why a start has failed, and how the broker has ended.
package struct BrokerLog: Sendable {
    package let path: String
    /// Lines before this Unix time, and lines without a time, prove nothing about the present data.
    var recentSince = 0

    /// The crash reports after a failed start take about 30 KB.
    private static let tailBytes = 256 << 10
    private static let linesMax = 40
    private static let fatal = "** FATAL **"
    private static let signsOfStop = ["SIGTERM received", "RabbitMQ is asked to stop"]

    package init(path: String) { self.path = path }

    /// How the process of a broker has ended.
    package enum Ending: Sendable { case orderly, sudden }

    /// The end of the last run, for a broker that does not run; nil if the end of the log does not show it.
    package var ending: Ending? {
        for line in lastLines.reversed() {
            if Self.signsOfStop.contains(where: line.hasPrefix) { return .orderly }
            if Self.showsLaterStart(line) { return .sudden }
        }
        return nil
    }

    /// The failure of the last start; nil if the end of the log shows none.
    package var bootFailure: BootFailure? {
        let tail = tail
        guard let failure = Self.bootFailure(in: tail.map(Self.message)) else { return nil }
        let line = tail.last { Self.message($0) == "BOOT FAILED" }
        return !failure.kind.isAboutData || line.map(isRecent) == true ? failure : nil
    }

    private static func bootFailure(in lines: [String]) -> BootFailure? {
        guard let start = lines.lastIndex(of: "BOOT FAILED"),
            !lines[start...].contains(where: Self.showsLaterStart)
        else { return nil }
        let paragraph = lines[(start + 1)...].prefix(Self.linesMax)
            .drop { $0.isEmpty || $0.hasPrefix("===") || $0 == "Exception during startup:" }
            .prefix { !$0.isEmpty }
        let error = paragraph.joined(separator: " ")
        // RabbitMQ only says that Mnesia did not start. Mnesia has given the reason before.
        if error.contains("mnesia_app"),
            let reason = lines[..<start].lastIndex(where: {
                $0.hasPrefix(Self.fatal) || $0 == "BOOT FAILED"
            }),
            lines[reason].hasPrefix(Self.fatal)
        {
            return BootFailure(error: lines[reason...].prefix(2).joined(separator: " "))
        }
        return error.isEmpty ? nil : BootFailure(error: error)
    }

    /// The first crash of a process during a start that has not finished; nil if there is none. RabbitMQ may
    /// wait for such a process for ever.
    package var crashDuringStart: String? {
        let lines = lastLines
        guard let start = lines.lastIndex(where: Self.showsLaterStart),
            lines[start].hasPrefix("Starting"),
            let crash = lines[start...].firstIndex(where: { $0.hasPrefix("reason: {") })
        else { return nil }
        let reason = lines[crash...].prefix(2).joined().dropFirst("reason: ".count)
        return reason.split(whereSeparator: "{}[]#, ".contains).joined(separator: " ").cut(
            toBytes: 200)
    }

    /// The folder of a classic queue whose index the last start could not read, relative to the broker's folder;
    /// nil if there is none. That start never ends. The crash report lists the open journal of the index.
    ///
    /// This is about the first version of the index. RabbitMQ 4.3 has only the second, and finishes such a start.
    var folderOfDamagedIndex: String? {
        let tail = tail
        let lines = tail.map(Self.message)
        guard let start = lines.lastIndex(where: Self.showsLaterStart),
            lines[start].hasPrefix("Starting"),
            let crash = lines[start...].firstIndex(where: {
                $0.contains("{rabbit_queue_index,parse_segment_entries,")
            }), isRecent(tail[crash])
        else { return nil }
        let index = /(msg_stores\/vhosts\/\w+\/queues\/\w+)\/journal\.jif"/
        return lines[crash...].lazy.compactMap { $0.firstMatch(of: index) }.first.map {
            String($0.1)
        }
    }

    private var lastLines: [String] { tail.map(Self.message) }

    private var tail: [ArraySlice<UInt8>] {
        var state = stat()
        guard stat(path, &state) == 0 else { return [] }
        let offset = max(0, state.st_size - Self.tailBytes)
        // The agent need not be allowed to read the log.
        let bytes = (try? LocalFile.read(path, first: Self.tailBytes, from: offset)) ?? []
        return bytes.split(separator: UInt8(ascii: "\n"))
    }

    /// A line begins like `2026-01-01 10:00:00.169446+02:00`.
    private func isRecent(_ line: ArraySlice<UInt8>) -> Bool {
        let form = /\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d\.\d{1,6}([+-])\d\d:\d\d/
        guard let stamp = String(decoding: line.prefix(40), as: UTF8.self).prefixMatch(of: form),
            case let numbers = stamp.0.split(whereSeparator: { !$0.isNumber }).compactMap({
                Int32($0)
            }),
            numbers.count == 9
        else { return false }
        var local = tm()
        (local.tm_year, local.tm_mon, local.tm_mday) = (
            numbers[0] - 1900, numbers[1] - 1, numbers[2]
        )
        (local.tm_hour, local.tm_min, local.tm_sec) = (numbers[3], numbers[4], numbers[5])
        let zone = Int(numbers[7]) * 3600 + Int(numbers[8]) * 60
        return timegm(&local) - (stamp.1 == "-" ? -zone : zone) >= recentSince
    }

    private static func showsLaterStart(_ message: String) -> Bool {
        message.hasPrefix("Starting RabbitMQ ") || message.hasPrefix("Server startup complete")
    }

    /// A line without its time, level and process: `2026-01-01 10:00:00 [error] <0.223.0> MESSAGE`.
    private static func message(_ line: ArraySlice<UInt8>) -> String {
        let start = line.firstIndex(of: UInt8(ascii: ">")).map { $0 + 1 } ?? line.startIndex
        return String(decoding: line[start...], as: UTF8.self)
            .split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}
